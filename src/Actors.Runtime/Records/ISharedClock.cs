namespace Actors.Records;

/// <summary>
/// Marks the clock of a test host, which its databases read too. A cell then knows their time, and needs no <see cref="Moment.Lag"/>. So a
/// test can move the clock by exactly a delay, and expect the effect.
/// </summary>
internal interface ISharedClock;

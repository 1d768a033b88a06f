namespace Actors.Records;

/// <summary>
/// Marks the clock of a test host. A test moves it by exactly a delay and expects the effect, so cells add no <see cref="Moment.Lag"/>.
/// </summary>
internal interface IMovedClock;

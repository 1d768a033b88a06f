namespace Actors.Testing.Lab;

/// <summary>
/// The clock of the lab's node. It stands still until the lab moves it, so that no wait or lease ends because the machine is busy. Its
/// timers are the machine's, so that delays in the node and in the application's code end as usual.
/// </summary>
internal sealed class LabClock : TimeProvider
{
    private long _ticks = DateTimeOffset.FromUnixTimeSeconds(System.GetUtcNow().ToUnixTimeSeconds()).UtcTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override DateTimeOffset GetUtcNow() => new(GetTimestamp(), TimeSpan.Zero);

    internal void MoveTo(DateTimeOffset time) => Interlocked.Exchange(ref _ticks, Math.Max(time.UtcTicks, GetTimestamp()));
}

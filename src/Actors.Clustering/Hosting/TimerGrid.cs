namespace Actors.Hosting;

/// <summary>
/// The system's clock for polls. A timer that waits for a quarter of a second or longer is moved to the nearest quarter, so the polls of a
/// process wake it together. Waking a thread costs an idle process more than most polls do.
/// </summary>
internal sealed class TimerGrid : TimeProvider
{
    private const long StepMilliseconds = 250;

    internal static TimerGrid Instance { get; } = new();

    /// <summary>A test's clock stays as it is.</summary>
    internal static TimeProvider InPlaceOf(TimeProvider time) => time == System ? Instance : time;

    /// <param name="wait">The time until the timer is due.</param>
    /// <param name="now">The milliseconds of the clock by which .NET fires its timers.</param>
    internal static TimeSpan Align(TimeSpan wait, long now)
    {
        var milliseconds = (long)wait.TotalMilliseconds;
        if (milliseconds < StepMilliseconds) return wait;

        var nearest = (now + milliseconds + (StepMilliseconds / 2)) / StepMilliseconds * StepMilliseconds;
        return TimeSpan.FromMilliseconds(nearest - now);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        => System.CreateTimer(callback, state, Align(dueTime, Environment.TickCount64), period);
}

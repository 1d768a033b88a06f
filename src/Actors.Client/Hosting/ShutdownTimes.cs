namespace Actors.Hosting;

/// <summary>How a stopping process divides the host's <c>ShutdownTimeout</c>. Each time counts from the beginning of the stop.</summary>
/// <param name="Signal">When the tokens of the work that still runs are signalled.</param>
/// <param name="GiveUp">When that work is handed over, even if it still runs. The rest of the timeout is for the silo's own stop.</param>
/// <param name="End">When the process has ended, and such work with it.</param>
internal readonly record struct ShutdownTimes(TimeSpan Signal, TimeSpan GiveUp, TimeSpan End)
{
    private static readonly TimeSpan ReserveMax = TimeSpan.FromSeconds(20);

    /// <summary>The longest delay of a timer is 49 days.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(40);

    /// <summary>Gives running work all but the last fifth of the timeout, or all but its last 20 s.</summary>
    internal static ShutdownTimes Of(TimeSpan timeout)
    {
        if (timeout < TimeSpan.Zero || timeout > Longest) timeout = Longest;
        var reserve = timeout / 5 < ReserveMax ? timeout / 5 : ReserveMax;
        var signal = timeout - reserve;
        return new ShutdownTimes(signal, signal + (reserve / 3), timeout);
    }

    /// <summary>Returns the times of a silo whose process goes on, and that gives its work no more than a limit.</summary>
    internal ShutdownTimes LimitedTo(TimeSpan limit)
    {
        var signal = Signal < limit ? Signal : limit;
        var giveUp = signal + (signal / 5);
        return new ShutdownTimes(signal, giveUp, End: giveUp);
    }
}

/// <summary>Lets a test host stop sooner than production does, because tests leave work running on purpose.</summary>
internal sealed class ShutdownLimit
{
    /// <summary>How long running work may go on at most; null for no limit but the host's timeout.</summary>
    internal TimeSpan? WorkTime { get; set; }
}

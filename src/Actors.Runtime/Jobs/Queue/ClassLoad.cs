namespace Actors.Jobs;

/// <summary>What a silo knows about the jobs of one class. <see cref="JobRoom"/> holds its lock during every use.</summary>
internal sealed class ClassLoad(JobClass job)
{
    /// <summary>The most jobs of a class that wait in memory for a slot, and the most that wait there for a retry.</summary>
    internal const int WaitingMax = 256;

    /// <summary>A silo loads the jobs that will get a slot within this time, so that slots do not stay empty during a commit.</summary>
    private static readonly TimeSpan Lookahead = TimeSpan.FromMilliseconds(100);

    // A moving average of the attempts; null before the first one has ended.
    private TimeSpan? _duration;

    internal JobClass Job => job;

    /// <summary>The jobs that run on this silo, or are about to.</summary>
    internal int Admitted { get; set; }

    /// <summary>The jobs that have waited in memory for a retry, and are still there.</summary>
    internal int Pausing { get; set; }

    internal JobBacklog Backlog { get; set; } = JobBacklog.Empty;

    /// <summary>Counts the signs that a job may be ready, so that an older answer of the queue does not undo one.</summary>
    internal long News { get; set; }

    /// <summary>The time of the oldest job that may run, as far as the queue has said.</summary>
    internal DateTimeOffset? Oldest { get; set; }

    /// <summary>Orders the classes by when they last got a job from the queue.</summary>
    internal long LastTurn { get; set; }

    internal bool IsMeasured => _duration is not null;

    internal void NoteAttempt(TimeSpan duration) => _duration = _duration is { } mean ? mean + ((duration - mean) / 8) : duration;

    /// <summary>Notes that a job has waited this long for a slot in vain, so the attempts that run are slow.</summary>
    internal void NoteStall(TimeSpan waited, int running)
    {
        var atLeast = waited * Math.Max(1, running);
        if (_duration is null || _duration < atLeast) _duration = atLeast;
    }

    /// <summary>How many jobs beyond its slots the class may load.</summary>
    internal int AheadOf(int running)
    {
        if (_duration is not { } mean) return 0;
        var ending = Math.Max(1, running) * Lookahead.Ticks / Math.Max(1, mean.Ticks);
        return (int)Math.Min(ending, WaitingMax);
    }
}

namespace Actors.Cluster;

/// <summary>Decides the thread pool's minimum from samples of its progress.</summary>
internal sealed class StarvationRule
{
    internal const int StepMin = 16;

    /// <summary>More than two full connection pools. Beyond it, .NET goes on adding threads at its own pace.</summary>
    internal const int ThreadsMax = 256;

    /// <summary>How many samples without a stall end the relief.</summary>
    internal const int CalmSamples = 120;

    private PoolSample _previous;
    private Relief? _relief;
    private int _calm;

    /// <summary>Returns the new minimum, or null to leave it.</summary>
    internal int? Next(PoolSample sample)
    {
        var isStalled = _previous.Pending > 0 && sample.Completed == _previous.Completed;
        _previous = sample;
        _calm = isStalled ? 0 : Math.Min(_calm + 1, CalmSamples);

        // Somebody else has set the minimum since, and it is theirs to keep.
        if (_relief?.Raised != sample.Minimum) _relief = null;

        if (isStalled) return Raise(sample);
        return _calm == CalmSamples ? End(sample) : null;
    }

    /// <summary>Returns the minimum from before the relief, or null if there is none to end.</summary>
    internal int? End(PoolSample sample)
    {
        var relief = _relief;
        _relief = null;
        return relief?.Raised == sample.Minimum ? relief.Original : null;
    }

    private int? Raise(PoolSample sample)
    {
        // Threads that the pool has not used yet show that it lacks processors, not threads.
        if (sample.Threads < sample.Minimum) return null;

        var step = Math.Max(sample.Threads, StepMin);
        var raised = Math.Min(sample.Threads + step, ThreadsMax);
        if (raised <= sample.Minimum) return null;

        _relief = new Relief(_relief?.Original ?? sample.Minimum, raised);
        return raised;
    }

    private sealed record Relief(int Original, int Raised);
}

/// <summary>The state of the thread pool.</summary>
/// <param name="Completed">The work items that it has ever completed.</param>
/// <param name="Pending">Those that wait for a thread.</param>
/// <param name="Threads">The threads that it has.</param>
/// <param name="Minimum">Up to this number, it adds a thread without a delay.</param>
internal readonly record struct PoolSample(long Completed, long Pending, int Threads, int Minimum);

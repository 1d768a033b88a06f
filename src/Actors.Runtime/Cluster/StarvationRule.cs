namespace Actors.Cluster;

/// <summary>Decides the thread pool's minimum from samples of its progress.</summary>
internal sealed class StarvationRule
{
    internal const int StepMin = 16;

    /// <summary>More than two full connection pools. Beyond it, a sample adds one thread, which is the pace of .NET itself.</summary>
    internal const int ThreadsMax = 256;

    /// <summary>How many samples without a stall end the relief.</summary>
    internal const int CalmSamples = 120;

    /// <summary>While a thread is kept, another one is added after so many samples, in case the waiting item is not a loop's.</summary>
    internal const int SamplesForThread = 20;

    /// <summary>A thread of a parallel loop completes an item every 0.1 s at most. One that serves requests completes far more.</summary>
    private const int LoopItemsMax = 10;

    /// <summary>A kept thread that completes fewer lacks a processor. More threads would leave it even less.</summary>
    private const int KeeperItemsMin = 200;

    private PoolSample _previous;
    private Relief? _relief;
    private int _calm;
    private int _kept;

    /// <summary>Whether long work takes every thread that it can get, so that one must be kept from it.</summary>
    internal bool Keeps { get; private set; }

    /// <summary>Returns the new minimum, or null to leave it.</summary>
    internal int? Next(PoolSample sample)
    {
        var completed = sample.Completed - _previous.Completed;
        var isStalled = _previous.Pending > 0 && completed == 0;
        var isStarved = sample.Left is null && completed <= (long)LoopItemsMax * sample.Threads;

        // Threads that the pool has not used show that it lacks processors or work, but not threads.
        var isFull = sample.Threads >= sample.Minimum;
        Keeps = isFull && (isStarved || Keeps);
        _previous = sample;
        _calm = isStalled || Keeps ? 0 : Math.Min(_calm + 1, CalmSamples);
        _kept = Keeps ? _kept + 1 : 0;

        // Somebody else has set the minimum since, and it is theirs to keep.
        if (_relief?.Raised != sample.Minimum) _relief = null;

        if (isFull && isStalled) return Raise(sample, Math.Max(sample.Threads + 1, Doubled(sample.Threads)));
        if (Keeps) return Raise(sample, sample.Threads + (isStarved || NeedsThief(sample, completed) ? 1 : 0));
        return _calm == CalmSamples ? End(sample) : null;
    }

    /// <summary>Returns the minimum from before the relief, or null if there is none to end.</summary>
    internal int? End(PoolSample sample)
    {
        var relief = _relief;
        _relief = null;
        return relief?.Raised == sample.Minimum ? relief.Original : null;
    }

    private static int Doubled(int threads) => Math.Min(threads + Math.Max(threads, StepMin), ThreadsMax);

    /// <summary>A loop always has one item waiting. Others lie in the queues of busy threads, where the kept one never looks.</summary>
    private bool NeedsThief(PoolSample sample, long completed)
        => (sample.Left > 1 && completed >= KeeperItemsMin) || _kept % SamplesForThread == 0;

    private int? Raise(PoolSample sample, int raised)
    {
        if (raised <= sample.Minimum) return null;

        _relief = new Relief(_relief?.Original ?? sample.Minimum, raised);
        return raised;
    }

    private sealed record Relief(int Original, int Raised);
}

/// <summary>The state of the thread pool.</summary>
/// <param name="Completed">The work items that it has ever completed.</param>
/// <param name="Pending">Those that wait for a thread.</param>
/// <param name="Threads">The threads that are at work.</param>
/// <param name="Minimum">Up to this number, it adds a thread without a delay.</param>
/// <param name="Left">The fewest waiting items that the <see cref="QueueKeeper"/> has seen, or null if it has not run.</param>
internal readonly record struct PoolSample(long Completed, long Pending, int Threads, int Minimum, long? Left = 0);

using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Benchmarks.Load;
using Actors.Entities.Counters;

namespace Actors.Benchmarks.Memory;

/// <summary>Adds to counters, of which a few are popular and one is hot. Any number of callers can share it.</summary>
internal sealed class SkewedLoad(ActorsClient client, int count) : ICaller
{
    private const double HotShare = 0.1;

    // A prime above any count, so that each rank has a key of its own.
    private const long Scatter = 2_654_435_761;

    private readonly bool[] _isUsed = new bool[count];
    private long _acknowledged;

    internal long Acknowledged => Interlocked.Read(ref _acknowledged);

    internal ConcurrentQueue<ActorsException> Failures { get; } = new();

    internal ConcurrentQueue<TimeSpan> HotLatencies { get; } = new();

    /// <summary>The number of distinct counters that were read or changed.</summary>
    internal int Used => _isUsed.Count(isUsed => isUsed);

    public async Task CallAsync()
    {
        // The logarithm of the rank is uniform, which is Zipf's law with an exponent of 1. The rank 0 is the hot key.
        var rank = Random.Shared.NextDouble() < HotShare ? 0 : Math.Min(count - 1, (int)Math.Pow(count, Random.Shared.NextDouble()));
        var started = Stopwatch.GetTimestamp();
        try
        {
            await client.Entities.Get<Counter>(Use(rank)).ExecuteAsync(new Counter.Add(1));
            Interlocked.Increment(ref _acknowledged);
        }
        catch (ActorsException exception)
        {
            Failures.Enqueue(exception);
        }

        if (rank == 0) HotLatencies.Enqueue(Stopwatch.GetElapsedTime(started));
    }

    /// <summary>Reads so many of the most popular counters, the least popular first, unless the time is up.</summary>
    internal Task FillAsync(int reads, TimeSpan limit, ParallelOptions callers)
    {
        var started = Stopwatch.GetTimestamp();
        var ranks = Enumerable.Range(0, Math.Min(count, reads)).Reverse().TakeWhile(_ => Stopwatch.GetElapsedTime(started) < limit);
        return Parallel.ForEachAsync(ranks, callers, async (rank, token) =>
        {
            try
            {
                var counter = await client.Entities.DescribeAsync("counter", Use(rank), token);
                if (counter is null) throw new InvalidOperationException($"The seeded counter of rank {rank} was not found.");
            }
            catch (ActorsException exception)
            {
                Failures.Enqueue(exception);
            }
        });
    }

    private string Use(int rank)
    {
        var number = (int)(rank * Scatter % count);
        _isUsed[number] = true;
        return SeededCounters.IdOf(number);
    }
}

using System.Diagnostics;
using System.Runtime.InteropServices;
using Actors.Benchmarks.Clusters;
using Actors.Storage;
using Orleans.Runtime.Placement;

namespace Actors.Benchmarks.Scale;

/// <summary>
/// Additions to counters that arrive at random times, whether or not earlier ones were answered. Callers that wait for their answers
/// would offer less to a slower cluster, and arrive in the groups in which they were committed.
/// </summary>
internal sealed class OfferedLoad
{
    // So many that two additions to one counter rarely meet, and share a row.
    private const int Counters = 1024;

    private readonly ActorsClient _client;
    private readonly string[] _keys;
    private readonly Random _random = new(1);
    private long _acknowledged;

    private OfferedLoad(ActorsClient client, bool isPlaced)
    {
        _client = client;
        _keys = [.. Enumerable.Range(0, Counters).Select(i => isPlaced ? $"placed-{i}" : $"near-{i}")];
        IsPlaced = isPlaced;
    }

    internal bool IsPlaced { get; }

    internal long Acknowledged => _acknowledged;

    /// <summary>Activates the counters. Orleans' placement hint puts placed ones where PlaceByDatabase would.</summary>
    internal static async Task<OfferedLoad> StartAsync(ClusterSide side, bool isPlaced, CancellationToken cancellationToken)
    {
        var load = new OfferedLoad(side.Client, isPlaced);
        var hosts = await side.Grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true, cancellationToken);
        var silos = hosts.Keys.Order().ToList();
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(load._keys, options, async (key, _) =>
        {
            // Both silos and databases have equal runs of slots.
            if (isPlaced) RequestContext.Set(IPlacementDirector.PlacementHintKey, silos[Slots.Of(key) * silos.Count / Slots.Count]);
            await load.AddAsync(key);
        });
        return load;
    }

    /// <summary>Offers additions for a while, and returns the latencies of all.</summary>
    internal async Task<TimeSpan[]> RunAsync(double rate, TimeSpan length)
    {
        var calls = await Task.Factory.StartNew(
            () => Offer(rate, length), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return await Task.WhenAll(calls);
    }

    private List<Task<TimeSpan>> Offer(double rate, TimeSpan length)
    {
        var calls = new List<Task<TimeSpan>>();
        var started = Stopwatch.GetTimestamp();
        for (var due = 0.0; due < length.TotalSeconds; due -= Math.Log(1 - _random.NextDouble()) / rate)
        {
            // Thread.Sleep counts milliseconds, and would send the additions in groups.
            var early = due - Stopwatch.GetElapsedTime(started).TotalSeconds;
            if (early > 0) _ = SleepMicroseconds((uint)(early * 1e6));
            calls.Add(AddAsync(_keys[_random.Next(Counters)]));
        }

        return calls;
    }

    private async Task<TimeSpan> AddAsync(string key)
    {
        var started = Stopwatch.GetTimestamp();
        await _client.Entities.ExecuteAsync("counter", key, "add", """{"amount":1}""");
        Interlocked.Increment(ref _acknowledged);
        return Stopwatch.GetElapsedTime(started);
    }

    [DllImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SleepMicroseconds(uint microseconds);
}

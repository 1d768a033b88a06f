using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Measures how late other work is beside a backlog: a job of another class, a delayed job, and a lock.</summary>
internal sealed class BacklogProbes(BacklogCluster cluster)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, long> _dueTimes = [];
    private readonly ConcurrentQueue<TimeSpan> _lockWaits = [];

    /// <summary>Probes each second until the work has ended. A slow probe does not delay the next one.</summary>
    internal async Task RunBesideAsync(Task work)
    {
        List<Task> probes = [];
        for (var round = 0; !work.IsCompleted; round++)
        {
            probes.AddRange(EnqueueAsync($"prompt-{round}", TimeSpan.Zero), EnqueueAsync($"delayed-{round}", Delay), LockAsync(round));
            await Task.WhenAny(work, Task.Delay(Period, Cancel));
        }

        await work;
        await Task.WhenAll(probes);
        await Eventually.ReadAsync(
            () => cluster.CountAsync("probe", "succeeded"),
            count => count == _dueTimes.Count,
            "all probes have run",
            BacklogCluster.Patience);
        Print();
    }

    private static void Print(string what, IEnumerable<TimeSpan> lateness)
    {
        var seconds = lateness.Select(late => late.TotalSeconds).Order().ToList();
        var figures = $"median {seconds[seconds.Count / 2]:F2} s, p90 {seconds[seconds.Count * 9 / 10]:F2} s, worst {seconds[^1]:F2} s";
        TestContext.Current.TestOutputHelper!.WriteLine($"Lateness of {seconds.Count} {what}: {figures}.");
    }

    private void Print()
    {
        var attempts = cluster.ReadJournals().Attempts.Where(attempt => attempt.Job.Name == "probe");
        var firsts = attempts.OrderBy(attempt => attempt.Begin).DistinctBy(attempt => attempt.Job.Id).ToList();
        Print("jobs of another class", LatenessOf("prompt-"));
        Print("delayed jobs", LatenessOf("delayed-"));
        Print("locks", _lockWaits);

        IEnumerable<TimeSpan> LatenessOf(string prefix) => firsts
            .Where(attempt => attempt.Job.Id.StartsWith(prefix, StringComparison.Ordinal))
            .Select(attempt => Stopwatch.GetElapsedTime(_dueTimes[attempt.Job.Id], attempt.Begin));
    }

    private Task EnqueueAsync(string id, TimeSpan delay)
    {
        _dueTimes[id] = Stopwatch.GetTimestamp() + (long)(delay.TotalSeconds * Stopwatch.Frequency);
        DateTimeOffset? at = delay == TimeSpan.Zero ? null : DateTimeOffset.UtcNow + delay;
        return cluster.CallAsync(HttpMethod.Put, $"/v1/jobs/probe/{id}", new { input = new { }, at });
    }

    private async Task LockAsync(int round)
    {
        // The lock is shared, because a repeated request would otherwise wait for its own first grant.
        var asked = Stopwatch.GetTimestamp();
        var request = new { owner = "probe", mode = "shared", ttlSeconds = 5 };
        await cluster.CallAsync(HttpMethod.Post, $"/v1/locks/probe-{round}/leases", request);
        _lockWaits.Enqueue(Stopwatch.GetElapsedTime(asked));
    }
}

using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>64 callers enqueue 10,000 times under 100 keys, while each of two silos is killed.</summary>
public sealed class JobKeyTests
{
    private const int Callers = 64;
    private const int Enqueues = 10_000;
    private const int Keys = 100;

    private readonly ConcurrentDictionary<string, Call> _calls = [];
    private int _taken;

    [Fact]
    [AlwaysRun]
    [Seconds(60)]
    public async Task No_key_runs_twice_at_once_and_the_last_input_of_each_runs()
    {
        await using var cluster = new BacklogCluster(BacklogLimits.Tight);
        await cluster.StartOnPostgresAsync(silos: 2);

        var calling = Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => EnqueueAsync(cluster)));
        await KillAsync(cluster, cluster.Silos[0], after: Enqueues / 4);
        await cluster.Silos[0].StartAsync(Cancel);
        await KillAsync(cluster, cluster.Silos[1], after: Enqueues * 3 / 4);
        await calling;
        await Eventually.ReadAsync(
            () => cluster.CountAsync("sync", "succeeded"), count => count == Keys, "all have succeeded", BacklogCluster.Patience);

        var journals = cluster.ReadJournals();
        TestContext.Current.TestOutputHelper!.WriteLine($"{journals.Attempts.Count} runs, of which kills have cut off {journals.CutOff}.");
        Assert.True(journals.CutOff > 0, "No kill has met a run.");
        for (var key = 0; key < Keys; key++)
        {
            var runs = journals.Attempts.Where(run => run.Job.Id == $"key-{key}").OrderBy(run => run.Begin).ToList();
            Assert.DoesNotContain(runs.Zip(runs.Skip(1)), pair => pair.Second.Begin < pair.First.End);

            // Of calls that overlap, any can be the later one.
            var served = runs.ConvertAll(run => _calls[run.Job.Tenant]);
            var lastBegin = _calls.Values.Where(call => call.Key == key).Max(call => call.Begin);
            Assert.DoesNotContain(served.Zip(served.Skip(1)), pair => pair.Second.End < pair.First.Begin);
            Assert.True(served[^1].End > lastBegin && runs[^1].Begin > lastBegin, $"The last input of key {key} has not run.");
        }
    }

    private async Task KillAsync(BacklogCluster cluster, NodeProcess silo, int after)
    {
        await Eventually.HoldsAsync(() => Volatile.Read(ref _taken) >= after, $"{after} are enqueued", BacklogCluster.Patience);
        await cluster.KillAsync(silo);
    }

    private async Task EnqueueAsync(BacklogCluster cluster)
    {
        for (var number = Interlocked.Increment(ref _taken); number <= Enqueues; number = Interlocked.Increment(ref _taken))
        {
            // Several callers meet at each key.
            var key = number / 4 % Keys;
            var body = new { Input = new { Number = number }, Replace = true };
            var begin = Stopwatch.GetTimestamp();
            await cluster.CallAsync(HttpMethod.Post, $"/v1/jobs/sync/key-{key}/runs", body, ("Idempotency-Key", $"{number}"));
            _calls[$"{number}"] = new Call(key, begin, Stopwatch.GetTimestamp());
        }
    }

    private sealed record Call(int Key, long Begin, long End);
}

using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Enqueues the jobs of 20 tenants, and remembers those that were acknowledged.</summary>
internal sealed class Backlog(BacklogCluster cluster, IReadOnlyList<string> classes)
{
    private const int Tenants = 20;
    private const int BatchSize = 20;
    private const int BatchesAtOnce = 16;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    private int _perClass;

    internal IReadOnlyList<string> Classes => classes;

    internal ConcurrentQueue<BacklogJob> Acknowledged { get; } = [];

    /// <summary>The jobs that the test has cancelled, with the timestamp at which it saw that status.</summary>
    internal Dictionary<BacklogJob, long> Cancelled { get; } = [];

    /// <summary>The most jobs that were acknowledged and had not written, at any poll.</summary>
    internal long Deepest { get; private set; }

    /// <summary>Adds this many jobs to each class. A batch has one tenant, so that its jobs compete for that tenant's permits.</summary>
    internal Task EnqueueAsync(int count)
    {
        var numbers = Enumerable.Range(_perClass, count);
        _perClass += count;
        var batches = numbers.Chunk(BatchSize).SelectMany(batch => classes.Select(name => (Name: name, Numbers: batch)));
        var options = new ParallelOptions { MaxDegreeOfParallelism = BatchesAtOnce, CancellationToken = Cancel };
        return Parallel.ForEachAsync(batches, options, async (batch, _) =>
        {
            var tenant = $"tenant-{batch.Numbers[0] / BatchSize % Tenants}";
            var ids = batch.Numbers.Select(number => $"j-{number}").ToList();
            await cluster.CallAsync(HttpMethod.Post, "/backlog/jobs", new { name = batch.Name, tenant, ids });
            foreach (var id in ids) Acknowledged.Enqueue(new BacklogJob(batch.Name, id, tenant));
        });
    }

    /// <summary>Waits until this many jobs have written. The deadline is for the next row, so it fits every size.</summary>
    internal async Task UntilWrittenAsync(long goal)
    {
        var written = 0L;
        var stalled = Stopwatch.StartNew();
        while (written < goal)
        {
            await Task.Delay(PollPeriod, Cancel);
            cluster.AssertNoneHasEnded();
            var rows = await cluster.EstimateRowsAsync();
            Deepest = Math.Max(Deepest, Acknowledged.Count - rows);
            if (rows > written) stalled.Restart();
            else await AssertNoneHasFailedAsync();
            written = rows;
            if (stalled.Elapsed < BacklogCluster.Patience) continue;

            var counts = await cluster.CallAsync(HttpMethod.Get, "/v1/jobs/count");
            Assert.Fail($"No job has written for {stalled.Elapsed}, after {written} of {goal}. The jobs are {counts}.");
        }
    }

    /// <summary>Waits until every job has succeeded, apart from those that the test has cancelled.</summary>
    internal async Task UntilDrainedAsync()
    {
        await UntilWrittenAsync(Acknowledged.Count - Cancelled.Count);
        foreach (var name in classes)
        {
            var cancelled = Cancelled.Keys.Count(job => job.Name == name);
            var expected = _perClass - cancelled;
            var goal = $"{expected} jobs of '{name}' have succeeded";
            await Eventually.ReadAsync(() => CountSucceededAsync(name), count => count == expected, goal, BacklogCluster.Patience);
            Assert.Equal(cancelled, await cluster.CountAsync(name, "cancelled"));
        }
    }

    private async Task<long> CountSucceededAsync(string name)
    {
        await AssertNoneHasFailedAsync();
        return await cluster.CountAsync(name, "succeeded");
    }

    private async Task AssertNoneHasFailedAsync()
    {
        var failed = (await cluster.CallAsync(HttpMethod.Get, "/v1/jobs?status=failed&prefix=j-&limit=3")).GetProperty("items");
        Assert.True(failed.GetArrayLength() == 0, $"Jobs have failed, such as {failed}");
    }
}

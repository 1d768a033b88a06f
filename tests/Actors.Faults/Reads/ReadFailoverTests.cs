using System.Text.Json;
using Actors.Faults.WebApis;
using Actors.Tests.Support;
using Actors.Tests.Support.Histories;

namespace Actors.Faults.Reads;

public sealed class ReadFailoverTests
{
    private const int Documents = 6;
    private const int Counters = 50;

    [Fact]
    [Seconds(25)]
    public async Task Read_levels_and_batches_keep_their_promises_when_one_of_three_silos_is_killed()
    {
        var seed = Random.Shared.Next(1_000_000);
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}");
        await using var cluster = await ThreeSilos.StartAsync(new Dictionary<string, string>());
        HttpClient[] servers = [.. cluster.Silos.Select(silo => silo.Http)];

        using var end = new CancellationTokenSource();
        var workloads = Enumerable.Range(0, Documents).Select(document =>
            new ReadWorkload(seed + (10 * document), servers, () => end.IsCancellationRequested) { HasSessions = document % 2 == 0 })
            .ToList();
        var batches = 0;
        var running = Task.WhenAll([.. workloads.Select(workload => workload.RunAsync()), Task.Run(SendBatchesAsync, Cancel)]);
        await ProgressAsync();
        cluster.Silos[1].Kill();
        await ProgressAsync();
        await end.CancelAsync();
        await running.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Empty(workloads.SelectMany(workload => workload.History.Check()));
        foreach (var level in (string[])["age", "version"])
        {
            Assert.Contains(workloads, one => one.History.Reads.Any(read => read.Level == level && one.History.IsStale(read)));
        }

        Task ProgressAsync()
        {
            var states = workloads.ConvertAll(workload => workload.History.NextState + 30);
            var batchesWanted = batches + 5;
            return Eventually.HoldsAsync(() => running.IsCompleted
                || (batches >= batchesWanted && workloads.Zip(states).All(pair => pair.First.History.NextState >= pair.Second)));
        }

        // Each batch adds twice to every counter, so the replies show a command that was lost, repeated or overtaken.
        async Task SendBatchesAsync()
        {
            var items = Enumerable.Range(0, 2 * Counters).Select(index => new
            {
                type = "counter",
                id = $"{index % Counters}",
                command = "add",
                body = new { amount = 1 },
                idempotencyKey = $"batch-{batches}-{index}",
            });
            for (var attempt = 0; !end.IsCancellationRequested; attempt++)
            {
                if (await TryExecuteAsync(servers[attempt % servers.Length], new { items }) is not { } reply) continue;
                var values = reply.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("reply").Number("value"));
                Assert.Equal(Enumerable.Range(0, 2 * Counters).Select(index => (2L * batches) + (index / Counters) + 1), values);
                Interlocked.Increment(ref batches);
            }
        }
    }

    /// <summary>Null if the batch must be repeated.</summary>
    private static async Task<JsonElement?> TryExecuteAsync(HttpClient http, object batch)
    {
        try
        {
            var (status, reply) = await http.SendAsync(HttpMethod.Post, "/v1/batch/execute", batch);
            return (int)status == 200 && reply.Number("failed") == 0 ? reply : null;
        }
        catch (HttpRequestException)
        {
            // The killed silo.
            return null;
        }
    }
}

using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Benchmarks.Clusters;
using Actors.Benchmarks.Load;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Reads;

/// <summary>Cached reads against linearizable ones, batches of commands against single ones, and what a tenant costs a command.</summary>
internal static class ReadLines
{
    private const int Rounds = 3;
    private const int BatchSize = 100;
    private const int CallersMax = 64;

    internal static async Task RunAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        await using var cluster = await ClusterSide.StartAsync(silos: 1, redis, postgres, cancellationToken);
        var cached = new ReadOptions { MaxAge = TimeSpan.FromSeconds(1) };

        // One at a time: a silo that still compiles its code cannot activate all counters within a call's timeout.
        for (var caller = 0; caller < CallersMax; caller++) await BatchAsync(caller, call: 0);

        Console.WriteLine("| comparison | callers | per second | against | ratio |\n|---|---:|---:|---:|---:|");
        foreach (var callers in (int[])[CallersMax, 1])
        {
            await CompareAsync("commands in batches / single", callers, length, BatchAsync, SingleAsync);
            await CompareAsync("cached / linearizable reads", callers, length, Read(cached), Read(null));
            await CompareAsync("commands with a tenant / with a user", callers, length, AddAs("tenant"), AddAs("user"));
            await CompareAsync("commands with a tenant / without a context", callers, length, AddAs("tenant"), AddAs(name: null));
        }

        // Each side has its own counters, which its first command creates.
        Func<int, long, Task<int>> AddAs(string? name) => async (caller, call) =>
        {
            using var context = name is null ? null : ActorsContext.Set(name, $"number-{caller}");
            var counter = cluster.Client.Entities.Get<Counter>($"{name}-{IdOf(caller, call % 10)}");
            await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: cancellationToken);
            return 1;
        };

        Func<int, long, Task<int>> Read(ReadOptions? options) => async (caller, call) =>
        {
            var counter = await cluster.Client.Entities.Get<Counter>(IdOf(caller, call)).ReadAsync(options, cancellationToken);
            return counter is { State.Value: > 0 } ? 1 : throw new InvalidOperationException("A counter was not written.");
        };

        async Task<int> SingleAsync(int caller, long call)
        {
            await PostAsync(cluster.Front, $"/v1/entities/counter/{IdOf(caller, call)}/commands/add", new { amount = 1 });
            return 1;
        }

        async Task<int> BatchAsync(int caller, long call)
        {
            var items = Enumerable.Range(0, BatchSize)
                .Select(item => new { type = "counter", id = IdOf(caller, item), command = "add", body = new { amount = 1 } });
            var reply = await PostAsync(cluster.Front, "/v1/batch/execute", new { items });

            // Items that wait too long for their turn are refused, and do not count.
            var statuses = reply.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("status").GetInt32()).ToList();
            if (statuses.Exists(status => status is not (200 or 503))) throw new InvalidOperationException($"{reply}");
            return statuses.Count(status => status == 200);
        }
    }

    // Both sides use the same counters, and no two commands in progress share one.
    private static string IdOf(int caller, long call) => $"{caller}-{call % BatchSize}";

    private static async Task<JsonElement> PostAsync(HttpClient http, string path, object body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body) };
        request.Headers.Add("Idempotency-Key", Guid.NewGuid().ToString("N"));
        using var response = await http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
    }

    private static async Task CompareAsync(
        string name, int callers, TimeSpan length, Func<int, long, Task<int>> ours, Func<int, long, Task<int>> baseline)
    {
        var rounds = new List<(double Ours, double Baseline)>();
        for (var round = 0; round <= Rounds; round++) rounds.Add((await RateAsync(ours), await RateAsync(baseline)));

        // The first round has warmed up.
        rounds.RemoveAt(0);
        var rate = Side.Median([.. rounds.Select(round => round.Ours)]);
        var against = Side.Median([.. rounds.Select(round => round.Baseline)]);
        var ratio = Side.Median([.. rounds.Select(round => round.Ours / round.Baseline)]);
        Console.WriteLine(FormattableString.Invariant($"| {name} | {callers} | {rate:N0} | {against:N0} | **{ratio:0.00}x** |"));

        // Unlike Phase, it keeps no latencies, which would cost more than a cached read.
        async Task<double> RateAsync(Func<int, long, Task<int>> send)
        {
            var watch = Stopwatch.StartNew();
            var counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(async () =>
            {
                var done = 0L;
                for (var call = 0L; watch.Elapsed < length; call++) done += await send(caller, call);
                return done;
            })));
            return counts.Sum() / watch.Elapsed.TotalSeconds;
        }
    }
}

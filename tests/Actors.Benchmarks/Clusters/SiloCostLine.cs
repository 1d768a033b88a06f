using System.Diagnostics;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Locking;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Clusters;

/// <summary>What a command and a saga over entities cost on one silo and on three, if any silo gets any key.</summary>
internal sealed class SiloCostLine(IReadOnlyList<HttpCluster> clusters, PostgresServer postgres, TimeSpan length)
{
    private const int Callers = 63;
    private const int Rounds = 3;
    private const int SettledCompilations = 40;

    private static readonly int[] Sizes = [1, 3];
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarmUpMax = TimeSpan.FromSeconds(5);

    // Release 0.5.0 deactivates a saga this long after its end. Only then does a turn include that work, and none of the turn before it.
    private static readonly TimeSpan SagaLeadIn = TimeSpan.FromSeconds(2);

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        var builds = options.Against.Prepend(null);
        List<HttpCluster> clusters = [.. builds.SelectMany(build => Sizes.Select(size => new HttpCluster(build, size)))];
        try
        {
            foreach (var cluster in clusters)
            {
                await cluster.StartAsync(redis, postgres, cancellationToken);
                await cluster.TouchAllAsync(new() { MaxDegreeOfParallelism = Callers, CancellationToken = cancellationToken });
            }

            var line = new SiloCostLine(clusters, postgres, options.Length);
            Console.WriteLine(SiloCostRound.Header);
            await line.CompareAsync("command", cluster => cluster.AddAsync, leadIn: TimeSpan.Zero, cancellationToken);
            await line.CompareAsync("saga", cluster => cluster.RunSagaAsync, SagaLeadIn, cancellationToken);
            foreach (var cluster in clusters) await cluster.VerifyAsync(postgres, cancellationToken);
        }
        finally
        {
            foreach (var cluster in clusters) await cluster.DisposeAsync();
        }
    }

    private static async Task WarmUpAsync(HttpCluster cluster, ICaller[] callers, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < WarmUpMax)
        {
            var before = await cluster.ReadCountsAsync(cancellationToken);
            await Phase.RunAsync(callers, WarmUp);
            var counts = await cluster.ReadCountsAsync(cancellationToken) - before;
            if (counts.Compilations < SettledCompilations) return;
        }
    }

    private async Task CompareAsync(
        string work, Func<HttpCluster, Func<int, Task>> callOf, TimeSpan leadIn, CancellationToken cancellationToken)
    {
        foreach (var cluster in clusters) await WarmUpAsync(cluster, CallersOf(cluster), cancellationToken);

        var rounds = clusters.ToDictionary(cluster => cluster, _ => new List<SiloCostRound>());
        for (var turn = 0; turn < Rounds * clusters.Count; turn++)
        {
            var cluster = clusters[(turn + (turn / clusters.Count)) % clusters.Count];
            await Phase.RunAsync(CallersOf(cluster), leadIn);
            rounds[cluster].Add(await MeasureAsync(cluster, CallersOf(cluster), cancellationToken));
        }

        foreach (var cluster in clusters)
        {
            var single = clusters.First(other => other.Build == cluster.Build);
            var costs = SiloCostRound.Describe(rounds[cluster], rounds[single]);
            Console.WriteLine($"| {work} | {cluster.Name} | {cluster.Silos.Count} | {costs}");
        }

        ICaller[] CallersOf(HttpCluster cluster)
            => [.. Enumerable.Range(0, Callers).Select(number => new Caller(callOf(cluster), number))];
    }

    private async Task<SiloCostRound> MeasureAsync(HttpCluster cluster, ICaller[] callers, CancellationToken cancellationToken)
    {
        var before = await cluster.ReadCountsAsync(cancellationToken);
        var meter = ProcessorMeter.Start([("database", postgres), .. cluster.Silos.Select(silo => ("silo", (ServerProcess)silo))]);
        var phase = await Phase.RunAsync(callers, length);
        var seconds = meter.Read().ToLookup(process => process.Name, process => process.Seconds);
        var counts = await cluster.ReadCountsAsync(cancellationToken) - before;
        return new SiloCostRound(phase, seconds["silo"].Sum(), seconds["database"].Sum(), counts);
    }

    private sealed class Caller(Func<int, Task> call, int number) : ICaller
    {
        public Task CallAsync() => call(number);
    }
}

using System.Globalization;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Peers;

namespace Actors.Benchmarks.Sagas;

/// <summary>Sagas of three steps. The sides are measured in turns, and each round gives a ratio of its own.</summary>
internal static class StepLine
{
    private const int InFlight = 64;
    private const int WarmUpRounds = 2;
    private const int Rounds = 3;

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var database = await PostgresBench.StartAsync(options.AdoNet, cancellationToken);
        Console.WriteLine($"{await database.DescribeAsync(cancellationToken)}; {options.AdoNet.Description}");
        await using var silo = await BenchSilo.StartAsync(database, options.AdoNet, cancellationToken);
        using var rebus = options.Peers ? new RebusSagaSide(await database.Server.CreateDatabaseAsync("rebus", cancellationToken)) : null;
        var ours = new OurSagaSide(silo.Client, database);
        ISagaSide[] sides = rebus is null ? [ours] : [ours, new GrainSagaSide(silo.Grains, database), rebus];
        var phases = sides.ToDictionary(side => side, _ => new List<Phase>());
        for (var round = 0; round < WarmUpRounds + Rounds; round++)
        {
            for (var turn = 0; turn < sides.Length; turn++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var side = sides[(round + turn) % sides.Length];
                side.SetActive(true);
                phases[side].Add(await Phase.RunAsync([.. Enumerable.Range(0, InFlight).Select(i => new Caller(side, round, new Job(i)))], options.Length));
                side.SetActive(false);
            }
        }

        Console.WriteLine("\n| | sagas/s | p50 | p99 | ours / this |\n|---|---:|---:|---:|---:|");
        foreach (var side in sides)
        {
            var (expected, stored) = (Job.Steps * phases[side].Sum(phase => phase.Latencies.Count), await side.CountStepsAsync(cancellationToken));
            if (stored != expected) throw new InvalidOperationException($"{side.Name}: {expected} steps were acknowledged, but the database has {stored}.");
            var result = Side.Of(phases[side][WarmUpRounds..]);
            var ratio = Side.Median([.. phases[ours].Zip(phases[side], (our, other) => our.Rate / other.Rate).Skip(WarmUpRounds)]);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {side.Name} | {result.Rate:N0} | {result.P50.TotalMilliseconds:0} ms | {result.P99.TotalMilliseconds:0} ms | {ratio:0.00}x |"));
        }
    }

    private sealed class Caller(ISagaSide side, int round, Job job) : ICaller
    {
        private int _sagas;

        public Task CallAsync() => side.RunAsync($"saga-{round}-{job.Caller}-{_sagas++}", job);
    }
}

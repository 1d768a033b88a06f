using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Nodes;

/// <summary>How soon a new silo is ready, and how its first commands compare with those after it has warmed up.</summary>
internal static class ColdLines
{
    private const int Rounds = 2;

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        var sides = options.Against.DefaultIfEmpty(null).Select(build => new ColdSide(build, postgres)).ToList();
        try
        {
            foreach (var side in sides) await side.PrepareAsync(options.Length, cancellationToken);
            await CompareAsync(sides, options.Length, cancellationToken);
            foreach (var side in sides) await side.VerifyAsync(cancellationToken);
        }
        finally
        {
            foreach (var side in sides) await side.DisposeAsync();
        }
    }

    private static async Task CompareAsync(List<ColdSide> sides, TimeSpan length, CancellationToken cancellationToken)
    {
        Console.WriteLine("| build | ready, s | its CPU time, s | first commands/s | warm | first to warm | ready, to the first build |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|");
        var starts = sides.ToDictionary(side => side, _ => new List<ColdStart>());
        for (var round = 0; round < Rounds; round++)
        {
            // The order is reversed in every other round, so that a drift of the machine meets all sides alike.
            foreach (var side in round % 2 == 0 ? sides : Enumerable.Reverse(sides))
            {
                starts[side].Add(await side.MeasureAsync(length, cancellationToken));
                Print($"{side.Name}, round {round + 1}", starts[side][^1], starts[sides[0]][^1]);
            }
        }

        foreach (var side in sides) Print($"{side.Name}, mean", ColdStart.Mean(starts[side]), ColdStart.Mean(starts[sides[0]]));
    }

    private static void Print(string name, ColdStart start, ColdStart reference) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"| {name} | {start.ReadySeconds:0.00} | {start.ProcessorSeconds:0.00} | {start.FirstRate:N0} | {start.WarmRate:N0} "
            + $"| {start.FirstRate / start.WarmRate:0.00} | {start.ReadySeconds / reference.ReadySeconds:0.00}x |"));
}

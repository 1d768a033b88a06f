using System.Diagnostics;
using System.Globalization;
using Actors.Benchmarks.Clusters;
using Actors.Benchmarks.Load;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Memory;

/// <summary>Gives three silos with heaps of 512 MB far more entities than fit into them, and then compares that with 10,000.</summary>
internal static class ManyEntitiesBench
{
    private const int Silos = 3;
    private const int HeapBytes = 512 * 1024 * 1024;
    private const int Few = 10_000;
    private const int Callers = 64;
    private const int Phases = 5;

    // More than the silos keep.
    private const int FillReads = 450_000;
    private static readonly TimeSpan FillLimit = TimeSpan.FromSeconds(90);

    /// <summary>Returns whether no call has failed, and no silo was lost.</summary>
    internal static async Task<bool> RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        var few = await RunAsync(Few, options.Length, redis, postgres, cancellationToken);
        var many = await RunAsync(options.Records ?? 10_000_000, options.Length, redis, postgres, cancellationToken);
        Console.WriteLine();
        Console.WriteLine("| entities | commands/s | p50, ms | p99, ms | p99 of the hot key, ms | failed | entities used | in memory |");
        Console.WriteLine("|--:|--:|--:|--:|--:|--:|--:|--:|");
        Console.WriteLine(few.Row);
        Console.WriteLine(many.Row);
        return few.IsSound && many.IsSound;
    }

    private static async Task<(string Row, bool IsSound)> RunAsync(
        int count, TimeSpan length, RedisServer redis, PostgresServer postgres, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var database = await postgres.CreateDatabaseAsync($"entities_{count}", cancellationToken);
        var runtime = new Dictionary<string, string>
        {
            ["DOTNET_GCHeapHardLimit"] = $"0x{HeapBytes:x}",

            // Otherwise three silos on two cores compile for minutes, which would favour the longer run.
            ["DOTNET_TieredCompilation"] = "0",
            [ClusterSide.Processors] = $"{Math.Max(1, Environment.ProcessorCount / Silos)}",
        };
        await using var side = await ClusterSide.StartAsync(
            $"entities-{count}", Silos, redis, [database], runtime, hasFront: false, cancellationToken);
        Note("started");
        await SeededCounters.AddAsync(side.Client, database, count, cancellationToken);
        Note("seeded");

        var load = new SkewedLoad(side.Client, count);
        await load.FillAsync(FillReads, FillLimit, new() { MaxDegreeOfParallelism = 4 * Callers, CancellationToken = cancellationToken });
        Note(string.Create(CultureInfo.InvariantCulture, $"{load.Used:N0} read"));
        var measured = await MeasureAsync(load, length, cancellationToken);
        var hot = Side.Of([new Phase(Rate: 0, [.. load.HotLatencies])]);
        var silos = await side.Grains.GetGrain<IManagementGrain>(0).GetRuntimeStatistics([], cancellationToken);

        var stored = await SeededCounters.SumAddedAsync(database, cancellationToken);
        if (stored < load.Acknowledged || stored > load.Acknowledged + load.Failures.Count)
        {
            throw new InvalidOperationException($"{load.Acknowledged} additions were acknowledged, and {stored} stored.");
        }

        Note($"checked, with {silos.Length} silos");
        foreach (var failure in load.Failures.DistinctBy(failure => failure.Code)) Console.WriteLine($"{failure.Code}: {failure.Message}");
        var row = string.Create(
            CultureInfo.InvariantCulture,
            $"| {count:N0} | {measured.Rate:N0} | {measured.P50.TotalMilliseconds:0.0} | {measured.P99.TotalMilliseconds:0.0} "
                + $"| {hot.P99.TotalMilliseconds:0.0} | {load.Failures.Count:N0} | {load.Used:N0} "
                + $"| {silos.Sum(silo => silo.ActivationCount):N0} |");
        return (row, load.Failures.IsEmpty && silos.Length == Silos);

        void Note(string done) => Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{count:N0} entities, after {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s: {done}"));
    }

    private static async Task<Side> MeasureAsync(SkewedLoad load, TimeSpan length, CancellationToken cancellationToken)
    {
        ICaller[] callers = [.. Enumerable.Repeat(load, Callers)];
        await Phase.RunAsync(callers, 2 * length);
        load.HotLatencies.Clear();
        var phases = new List<Phase>();
        while (phases.Count < Phases)
        {
            cancellationToken.ThrowIfCancellationRequested();
            phases.Add(await Phase.RunAsync(callers, length));
        }

        return Side.Of(phases);
    }
}

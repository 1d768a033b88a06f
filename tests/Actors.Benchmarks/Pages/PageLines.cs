using System.Diagnostics;
using System.Globalization;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Load;
using Actors.Entities;
using Actors.Sagas;

namespace Actors.Benchmarks.Pages;

/// <summary>
/// What a page of 100 costs in a small store and in a large one. A third of the records are sagas, and the others documents.
/// </summary>
internal static class PageLines
{
    internal const int SmallStore = 30_000;

    private const int LargeStore = 3_000_000;
    private const int PageSize = 100;
    private const int WarmUps = 200;
    private const int Samples = 51;
    private const int OverviewSamples = 7;

    /// <summary>Callers within a second share one overview.</summary>
    private static readonly TimeSpan OverviewPause = TimeSpan.FromSeconds(1.1);

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        var tables = new List<string>();
        await using (var sqlite = SqliteBench.Start(options.AdoNet))
        {
            tables.AddRange(await RunAsync(sqlite, CopiedRows.Of(sqlite), options, cancellationToken));
        }

        await using (var postgres = await PostgresBench.StartAsync(options.AdoNet, cancellationToken))
        {
            tables.AddRange(await RunAsync(postgres, CopiedRows.Of(postgres), options, cancellationToken));
        }

        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"\n| store | page | {SmallStore:N0} records | {options.Records ?? LargeStore:N0} | ratio |"));
        Console.WriteLine("|---|---|---:|---:|---:|");
        foreach (var line in tables) Console.WriteLine(line);
    }

    private static async Task<IEnumerable<string>> RunAsync(
        BenchDatabase database, CopiedRows rows, BenchOptions options, CancellationToken cancellationToken)
    {
        Console.WriteLine(await database.DescribeAsync(cancellationToken));
        await using (var silo = await BenchSilo.StartAsync(database, options.AdoNet, cancellationToken))
        {
            await rows.WriteOriginalsAsync(silo, cancellationToken);
        }

        // The first round runs code that is not optimized yet, which would make the small store look slow.
        await MeasureAsync(SmallStore);
        var small = await MeasureAsync(SmallStore);
        var large = await MeasureAsync(options.Records ?? LargeStore);
        return small.Zip(large, (one, other) => string.Create(
            CultureInfo.InvariantCulture,
            $"| {database.Name} | {one.Name} | {one.Time:0.0} ms | {other.Time:0.0} ms | {other.Time / one.Time:0.00} |"));

        async Task<List<(string Name, double Time)>> MeasureAsync(int records)
        {
            var started = Stopwatch.GetTimestamp();
            await rows.GrowAsync(records, cancellationToken);
            Console.WriteLine($"{records} records after {(int)Stopwatch.GetElapsedTime(started).TotalSeconds} s");
            await using var silo = await BenchSilo.StartAsync(database, options.AdoNet, cancellationToken);
            return await MeasurePagesAsync(silo.Client, records / 3, cancellationToken);
        }
    }

    private static async Task<List<(string Name, double Time)>> MeasurePagesAsync(
        ActorsClient actors, int sagas, CancellationToken cancellationToken)
    {
        var documents = new ListEntities { Type = "document", Limit = PageSize };
        var all = new ListSagas { Limit = PageSize, IsSummary = true };
        var middle = CopiedRows.StartOf(sagas / 2);
        (string Name, Func<Task> Read)[] pages =
        [
            ("documents by prefix", () => DocumentsAsync(documents with { Prefix = "00012" })),
            ("documents by a rare tag", () => DocumentsAsync(documents with { Tag = CopiedRows.RareTag })),
            ("documents by a common tag", () => DocumentsAsync(documents with { Tag = CopiedRows.CommonTag })),
            ("sagas by a rare tag", () => SagasAsync(all with { Tag = CopiedRows.RareTag })),
            ("sagas by a common tag", () => SagasAsync(all with { Tag = CopiedRows.CommonTag })),
            ("newest sagas", () => SagasAsync(all with { Order = SagaOrder.StartedLast })),
            ("sagas from a start time on", () => SagasAsync(all with { StartedFrom = middle, Order = SagaOrder.StartedFirst })),
            ("sagas of a time range, by id", () => SagasAsync(all with { StartedFrom = middle, StartedBefore = middle.AddSeconds(1000) })),
        ];
        for (var i = 0; i < WarmUps; i++)
        {
            foreach (var page in pages) await page.Read();
        }

        var times = new List<(string, double)>();
        foreach (var (name, read) in pages) times.Add((name, await MedianAsync(read, Samples, TimeSpan.Zero, cancellationToken)));
        times.Add(("overview, first call", await MedianAsync(OverviewAsync, samples: 1, TimeSpan.Zero, cancellationToken)));

        // A slow overview is shared for twenty times as long as it took.
        await Task.Delay(TimeSpan.FromMilliseconds(times[^1].Item2 * 20), cancellationToken);
        times.Add(("overview", await MedianAsync(OverviewAsync, OverviewSamples, OverviewPause, cancellationToken)));
        return times;

        async Task DocumentsAsync(ListEntities request)
            => Expect(PageSize, (await actors.Entities.ListAsync(request, cancellationToken)).Items.Length);

        async Task SagasAsync(ListSagas request)
            => Expect(PageSize, (await actors.Sagas.ListAsync(request, cancellationToken)).Items.Length);

        async Task OverviewAsync() => Expect(sagas + 1, (await actors.GetOverviewAsync(cancellationToken)).Sagas[SagaStatus.Completed]);
    }

    private static async Task<double> MedianAsync(Func<Task> read, int samples, TimeSpan pause, CancellationToken cancellationToken)
    {
        var times = new List<double>();
        for (var i = 0; i < samples; i++)
        {
            await Task.Delay(pause, cancellationToken);
            var started = Stopwatch.GetTimestamp();
            await read();
            times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        return Side.Median(times);
    }

    private static void Expect(long expected, long found)
    {
        if (found != expected) throw new InvalidOperationException($"Expected {expected} records, but found {found}.");
    }
}

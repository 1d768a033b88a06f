using System.Diagnostics;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Sagas;
using Actors.Entities;
using Actors.Storage;
using static System.FormattableString;

namespace Actors.Benchmarks.Queries;

/// <summary>What a page of a query costs in a store and in one ten times as large, and what indexes cost the types without one.</summary>
internal static class QueryLines
{
    private const int LargeStore = 1_000_000;
    private const int PageSize = 100;
    private const int WarmUps = 300;
    private const int Samples = 51;
    private const int Callers = 64;
    private const int Rounds = 3;

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        Func<Task<BenchDatabase>>[] products =
        [
            () => Task.FromResult<BenchDatabase>(SqliteBench.Start(options.AdoNet)),
            async () => await PostgresBench.StartAsync(options.AdoNet, cancellationToken),
        ];
        foreach (var start in products)
        {
            await using var indexed = await start();
            Console.WriteLine(await indexed.DescribeAsync(cancellationToken));
            await using (var plain = await start()) await CompareWritesAsync(plain, indexed, options, cancellationToken);
            await using var pages = await start();
            await ComparePagesAsync(pages, options, cancellationToken);
        }
    }

    private static Task<BenchSilo> StartAsync(BenchDatabase database, BenchOptions options, CancellationToken cancellationToken)
        => BenchSilo.StartAsync(database, options.AdoNet, cancellationToken, actors => actors.AddEntity<Booking>());

    private static async Task CompareWritesAsync(
        BenchDatabase plain, BenchDatabase indexed, BenchOptions options, CancellationToken cancellationToken)
    {
        await using var without = await BenchSilo.StartAsync(plain, options.AdoNet, cancellationToken);
        await using var with = await StartAsync(indexed, options, cancellationToken);
        await WaitForIndexAsync(with, cancellationToken);
        Console.WriteLine($"\n| {plain.Name}: a type without indexes, per second | store without indexes | store with one | ratio |");
        Console.WriteLine("|---|---:|---:|---:|");
        foreach (var creates in (bool[])[false, true])
        {
            var rounds = new List<(double Without, double With)>();
            for (var i = 0; i <= Rounds; i++) rounds.Add((await RateAsync(without, creates), await RateAsync(with, creates)));

            // The first round runs code that is not optimized yet.
            var before = Side.Median([.. rounds.Skip(1).Select(round => round.Without)]);
            var after = Side.Median([.. rounds.Skip(1).Select(round => round.With)]);
            Console.WriteLine(Invariant($"| {(creates ? "creations" : "updates")} | {before:N0} | {after:N0} | {after / before:0.00} |"));
        }

        async Task<double> RateAsync(BenchSilo silo, bool creates)
            => (await Phase.RunAsync([.. Enumerable.Range(0, Callers).Select(_ => new Writer(silo.Client, creates))], options.Length)).Rate;
    }

    private static async Task ComparePagesAsync(BenchDatabase database, BenchOptions options, CancellationToken cancellationToken)
    {
        var large = options.Records ?? LargeStore;
        var small = large / 10;
        var pageSize = Math.Min(PageSize, small / CopiedBookings.Customers / 3);
        await using (var empty = database.OpenOurs()) await empty.MigrateAsync(SlotRange.All, cancellationToken);
        await CopiedBookings.AddAsync(database, 0, small, index: null, cancellationToken);

        var building = Stopwatch.StartNew();
        string index;
        await using (var silo = await StartAsync(database, options, cancellationToken))
        {
            await WaitForIndexAsync(silo, cancellationToken);
            Console.WriteLine(Invariant($"\nThe index of {small:N0} entities was built in {building.Elapsed.TotalSeconds:0.0} s."));
            var first = await silo.Store.ListAsync(new RecordQuery { Kind = "entity/booking", Limit = 1 }, cancellationToken);
            index = first[0].Tags[0].Split('=')[0][1..];
        }

        // The first round runs code that is not optimized yet, which would make the small store look slow.
        await MeasureAsync(small, small);
        var few = await MeasureAsync(small, small + 1);
        var many = await MeasureAsync(small + 1, large);
        Console.WriteLine(Invariant($"\n| {database.Name}: page | {small:N0} entities | {large:N0} | ratio |\n|---|---:|---:|---:|"));
        foreach (var (one, other) in few.Zip(many))
        {
            Console.WriteLine(Invariant($"| {one.Name} | {one.Time:0.0} ms | {other.Time:0.0} ms | {other.Time / one.Time:0.00} |"));
        }

        async Task<List<(string Name, double Time)>> MeasureAsync(int from, int until)
        {
            if (until > from) await CopiedBookings.AddAsync(database, from, until, index, cancellationToken);
            await using var silo = await StartAsync(database, options, cancellationToken);
            return await MeasurePagesAsync(silo.Client, until, pageSize, cancellationToken);
        }
    }

    private static async Task<List<(string Name, double Time)>> MeasurePagesAsync(
        ActorsClient actors, int bookings, int pageSize, CancellationToken cancellationToken)
    {
        var all = new QueryEntities { Type = "booking", Limit = pageSize };
        var newest = all with { Where = "customer = c42", OrderBy = "number desc" };
        var count = await actors.Entities.CountMatchesAsync(newest, cancellationToken);
        if (count.Count != bookings / CopiedBookings.Customers) throw new InvalidOperationException($"The count is {count.Count}.");

        (string Name, QueryEntities Query)[] pages =
        [
            ("one customer, newest first", newest),
            ("its next page", newest with { Cursor = (await actors.Entities.QueryAsync(newest, cancellationToken)).NextCursor }),
            ("one customer, from the middle on", all with { Where = Invariant($"customer = c42 and number >= {bookings / 2}") }),
            ("all customers from one on", all with { Where = "customer >= c5" }),
            ("all customers but two", all with { Where = "customer not in (c0, c42)" }),
            ("3 customers, newest first", newest with { Where = $"customer in ({Customers(3)})" }),
            ("100 customers, one after the other", all with { Where = $"customer in ({Customers(100)})" }),
            ("100 customers, newest first", newest with { Where = $"customer in ({Customers(100)})" }),
        ];
        for (var i = 0; i < WarmUps; i++) await TimeAsync(pages[i % pages.Length].Query);

        var medians = new List<(string, double)>();
        foreach (var (name, query) in pages)
        {
            var times = new List<double>();
            for (var i = 0; i < Samples; i++) times.Add(await TimeAsync(query));
            medians.Add((name, Side.Median(times)));
        }

        return medians;

        static string Customers(int count) => string.Join(", ", Enumerable.Range(0, count).Select(number => Invariant($"c{number}")));

        async Task<double> TimeAsync(QueryEntities query)
        {
            var started = Stopwatch.GetTimestamp();
            var page = await actors.Entities.QueryAsync(query, cancellationToken);
            if (page.Items.Length != query.Limit) throw new InvalidOperationException($"A page has {page.Items.Length} entities.");
            return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        }
    }

    private static async Task WaitForIndexAsync(BenchSilo silo, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(TimeSpan.FromHours(1));
        while (!(await silo.Client.Entities.ListTypesAsync(deadline.Token)).SelectMany(type => type.Indexes).All(index => index.IsReady))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), deadline.Token);
        }
    }

    private sealed class Writer(ActorsClient actors, bool creates) : ICaller
    {
        private readonly string _id = $"{Guid.NewGuid():N}";

        public Task CallAsync() => actors.Entities.Get<Tally>(creates ? $"{Guid.NewGuid():N}" : _id).ExecuteAsync(new Count(1));
    }
}

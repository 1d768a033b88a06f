using System.Linq.Expressions;
using System.Text;
using Actors.Entities;
using Actors.Sweeping;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Entities.Queries;

/// <summary>Every store gives the results that LINQ gives for the same conditions.</summary>
[Collection(LongestFirst.Mark + nameof(QueryResultTests))]
public sealed class QueryResultTests(SharedPostgres postgres)
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);
    private static readonly string LongName = new('é', 5000);

    private static readonly string?[] Cities =
        [null, "", "null", "Berlin", "berlin", "Berlin ", "a\0b", "😀", "\uFFFD", "O'Neil \"x\" \\ {y},", "'; drop table record; --"];

    private static readonly Comparer<string?> ByBytes = Comparer<string?>.Create(
        (x, y) => x is null || y is null ? (x is not null).CompareTo(y is not null) : Bytes(x).SequenceCompareTo(Bytes(y)));

    internal static Guid GuidOf(Random random)
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        return new Guid(bytes);
    }

    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [SecondTierData("postgres")]
    [SecondTierData("postgres,sqlite,memory")]
    public async Task Filters_orders_pages_and_counts_match_a_model(string providers)
    {
        await using var store = await ShowStore.CreateAsync(providers, postgres);
        var host = await store.StartAsync<Show>();
        var model = await FillAsync(host);
        await Eventually.ReadAsync(
            () => host.Client.Entities.ListTypesAsync(Cancel),
            types => types.SelectMany(type => type.Indexes).Count(index => index.IsReady) == 8);
        var organizer = model.Values.First().Organizer;
        var (evening, day) = (Noon.AddHours(1).ToOffset(TimeSpan.FromHours(9)), new DateOnly(2026, 1, 31));

        foreach (var city in Cities) await CheckAsync(show => show.City == city, show => show.Free);
        await CheckAsync(show => show.City == "Berlin" && show.Free > 0, show => show.Free);
        await CheckAsync(show => -2 <= show.Free && show.Free < 2L && show.Free > -9 && "😀" == show.City, show => show.Free);
        await CheckAsync(show => show.City == "Berlin" && show.Free > 2 && show.Free < -2, show => show.Free);
        await CheckAsync(null, show => show.City, ByBytes);
        await CheckAsync(show => string.CompareOrdinal(show.City, "Berlin") > 0, show => show.City, ByBytes);
        await CheckAsync(show => show.Price >= -1.25m && show.Price <= 10.000m, show => show.Price);
        await CheckAsync(show => show.Price == 2.50m, show => show.Price);
        await CheckAsync(show => show.IsOpen, show => show.Starts);
        await CheckAsync(show => !show.IsOpen && show.Starts <= evening, show => show.Starts);
        await CheckAsync(show => show.IsOpen && show.Starts == null, show => show.Starts);
        await CheckAsync(show => show.Genre == Genre.FreeJazz, show => show.Genre);
        await CheckAsync(show => show.Genre < Genre.Classical, show => show.Genre);
        await CheckAsync(show => show.Organizer >= organizer, show => show.Organizer);
        await CheckAsync(show => show.Day > day, show => show.Day);
        await CheckAsync(show => show.Venue!.Name == LongName + "1", show => show.Venue!.Name, ByBytes);
        await CheckAsync(show => show.Price > 0, show => show.Price, prefix: "😀");

        string?[] some = ["😀", null, "Berlin", "Berlin", "Nowhere", Cities[^2]];
        Genre[] genres = [Genre.Classical, Genre.Rock];
        List<decimal> prices = [2.5m, 2.50m, -10m];
        await CheckAsync(show => show.City != null, show => show.City, ByBytes);
        await CheckAsync(show => show.City != "Berlin", show => show.City, ByBytes);
        await CheckAsync(show => !some.Contains(show.City), show => show.City, ByBytes);
        await CheckAsync(show => some.Contains(show.City), show => show.Free);
        await CheckAsync(show => some.Contains(show.City) && show.Free != 0, show => show.Free, prefix: "😀");
        await CheckAsync(show => show.City == "Berlin" || string.IsNullOrEmpty(show.City), show => show.City, ByBytes);
        await CheckAsync(show => Array.Empty<string>().Contains(show.City), show => show.Free);
        await CheckAsync(show => genres.Contains(show.Genre), show => show.Genre);
        await CheckAsync(show => prices.Contains(show.Price), show => show.Price);
        await CheckAsync(show => show.IsOpen && !show.Starts.HasValue, show => show.Starts);
        await CheckAsync(show => show.IsOpen && show.Starts.HasValue && show.Starts.Value < evening, show => show.Starts);
        await CheckAsync(show => show.IsOpen != true && show.Starts != evening, show => show.Starts);
        await CheckAsync(show => show.Venue!.Name != LongName + "1" && show.Venue.Name != LongName + "2", show => show.Venue!.Name);
        await CheckRandomListsAsync(host, model);

        async Task CheckAsync<T>(
            Expression<Func<ShowState, bool>>? where, Expression<Func<ShowState, T>> order,
            IComparer<T>? comparer = null, string prefix = "")
        {
            var (matches, value) = (where?.Compile() ?? (_ => true), order.Compile());
            var expected = model.Where(show => matches(show.Value) && show.Key.StartsWith(prefix, StringComparison.Ordinal))
                .OrderBy(show => value(show.Value), comparer).ThenBy(show => show.Key, ByBytes).Select(show => show.Key).ToList();
            var query = host.Client.Entities.Query<Show>(prefix).OrderBy(order);
            if (where is not null) query = query.Where(where);

            Assert.Equal(expected, await IdsAsync(query));
            Assert.Equal(Enumerable.Reverse(expected), await IdsAsync(query.OrderByDescending(order)));
            Assert.Equal(expected.Count, (await query.CountAsync(Cancel)).Count);
        }
    }

    [Theory]
    [InlineData("sqlite")]
    [SecondTierData("postgres")]
    public async Task Entries_change_with_their_values_only_and_end_with_their_entity(string provider)
    {
        await using var store = await ShowStore.CreateAsync(provider, postgres);
        var host = await store.StartAsync<Show>();
        string[] tags = [.. Enumerable.Range(0, EntityRules.TagsMax).Select(number => $"tag-{number}")];
        await ShowStore.PutAsync(host, "a", new ShowState { City = "Canary" }, tags: tags);
        Assert.Equal(["a"], await ShowStore.FindWhenBuiltAsync(host, "city = Canary"));
        Assert.Equal(
            tags, (await host.Client.Entities.ListAsync(new ListEntities { Type = "show", Tag = "tag-7" }, Cancel)).Items.Single().Tags);

        await store.Copy.QueryAsync(provider == "sqlite"
            ? "create table written (tag text); create trigger noted after insert on record_tag begin insert into written values (1); end"
            : "create table written as select xmin::text as tag from record_tag");
        await ShowStore.PutAsync(host, "a", new ShowState { City = "Canary", Note = "not indexed" }, tags: tags);
        Assert.Empty(await store.Copy.QueryAsync(
            provider == "sqlite" ? "select tag from written" : "select xmin::text from record_tag except select tag from written"));

        await ShowStore.PutAsync(host, "a", new ShowState { City = "Oslo" });
        Assert.Empty(await store.Copy.QueryAsync("select key from record_tag where tag like '%Canary%'"));
        await ShowStore.PutAsync(host, "a", null);
        Assert.Empty(await store.Copy.QueryAsync($"select tag from record_tag where kind = '{ShowStore.Kind}'"));
    }

    [Fact]
    public async Task An_entity_that_has_expired_is_not_returned_before_it_is_deleted()
    {
        await using var store = await ShowStore.CreateAsync("memory", postgres);
        var host = await store.StartAsync<Show>(silo => silo.Configuration["Actors:Sweeping:Period"] = "00:01:00");
        var alarms = host.Services.GetRequiredService<AlarmLimits>().Places;
        var taken = 0;
        while (await alarms.WaitAsync(0, Cancel)) taken++;
        await ShowStore.PutAsync(host, "a", new ShowState(), ttlSeconds: 1);
        await ShowStore.PutAsync(host, "b", new ShowState());

        await Eventually.ReadAsync(() => ShowStore.FindAsync(host, "price = 0", limit: 1), ids => ids is ["b"]);

        var stored = await host.Client.Entities.CountAsync(new ListEntities { Type = "show" }, Cancel);
        alarms.Release(taken);
        Assert.Equal(2, stored);
    }

    [Theory]
    [SecondTier]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task Large_states_end_a_page_early_and_are_all_returned(string provider)
    {
        await using var store = await ShowStore.CreateAsync(provider, postgres);
        var host = await store.StartAsync<Show>();
        string[] ids = ["1", "2", "3", "4", "5", "6", "7"];
        foreach (var id in ids) await ShowStore.PutAsync(host, id, new ShowState { Note = new string('x', 900_000) });

        Assert.Equal(ids.Reverse(), await ShowStore.FindWhenBuiltAsync(host, null, "price desc"));
        Assert.Equal(ids, await ShowStore.FindAsync(host, "city in (null, Oslo)", "free"));
        Assert.Equal(
            5, (await host.Client.Entities.Query<Show>().OrderBy(show => show.Price).ListAsync(cancellationToken: Cancel)).Items.Length);
    }

    /// <summary>Lists of cities with any condition on the next member of their index, in each order, on pages of any size.</summary>
    private static async Task CheckRandomListsAsync(ActorsTestHost host, Dictionary<string, ShowState> model)
    {
        var random = new Random(50);
        for (var round = 0; round < Effort.Times(12); round++)
        {
            var cities = random.GetItems(Cities, random.Next(1, 8));
            var (seats, bound) = (random.GetItems([-3, -2, -1, 0, 1, 2, 3], random.Next(5)), random.Next(-3, 4));
            Expression<Func<ShowState, bool>>[] conditions =
            [
                show => cities.Contains(show.City) && show.Free >= bound,
                show => seats.Contains(show.Free) && cities.Contains(show.City),
                show => cities.Contains(show.City) && !seats.Contains(show.Free) && show.Free <= bound,
                show => cities.Contains(show.City) && show.City != cities[0] && show.Free != bound,
            ];
            var where = conditions[round % conditions.Length];
            var matches = where.Compile();
            var found = model.Where(show => matches(show.Value)).OrderBy(show => show.Value.Free).ThenBy(show => show.Key, ByBytes);
            var byFree = found.Select(show => show.Key).ToList();
            var byCity = byFree.OrderBy(id => model[id].City, ByBytes).ToList();
            var query = host.Client.Entities.Query<Show>().Where(where);
            var limit = random.Next(3, 15);

            Assert.Equal(byCity, await IdsAsync(query, limit));
            Assert.Equal(Enumerable.Reverse(byCity), await IdsAsync(query.OrderByDescending(show => show.City), limit));
            Assert.Equal(byFree, await IdsAsync(query.OrderBy(show => show.Free), limit));
            Assert.Equal(Enumerable.Reverse(byFree), await IdsAsync(query.OrderByDescending(show => show.Free), limit));
            Assert.Equal(byFree.Count, (await query.CountAsync(Cancel)).Count);
        }
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static async Task<List<string>> IdsAsync(EntityQuery<ShowState> query, int limit = 7)
    {
        var ids = new List<string>();
        string? cursor = null;
        do
        {
            var page = await query.ListAsync(limit, cursor, Cancel);
            ids.AddRange(page.Items.Select(show => show.Id));
            cursor = page.NextCursor;
        }
        while (cursor is not null && ids.Count < 1000);
        return ids;
    }

    /// <summary>Creates, changes and deletes shows.</summary>
    private static async Task<Dictionary<string, ShowState>> FillAsync(ActorsTestHost host)
    {
        var random = new Random(34);
        string[] ids = [.. Enumerable.Range(0, 120).Select(number => $"{Pick("a", "B", "😀", "\uFFFD")}{number}")];
        var model = ids.ToDictionary(id => id, _ => Next());
        await Task.WhenAll(model.Select(show => ShowStore.PutAsync(host, show.Key, show.Value)));
        foreach (var id in ids[..40]) model[id] = Next();
        foreach (var id in ids[40..50]) model.Remove(id);
        await Task.WhenAll(ids[..50].Select(id => ShowStore.PutAsync(host, id, model.GetValueOrDefault(id))));
        return model;

        T Pick<T>(params T[] values) => values[random.Next(values.Length)];

        ShowState Next() => new()
        {
            City = Pick(Cities),
            Free = random.Next(-3, 4),
            Price = Pick(-10m, -1.25m, 0m, 0.001m, 2.5m, 2.500m, 10m, 100m),
            Starts = Pick<DateTimeOffset?>(null, Noon.AddHours(random.Next(3)).ToOffset(TimeSpan.FromHours(random.Next(-12, 13)))),
            Genre = Pick(Enum.GetValues<Genre>()),
            IsOpen = Pick(false, true),
            Organizer = GuidOf(random),
            Day = new DateOnly(2026, 1, 29).AddDays(random.Next(5)),
            Venue = new Venue(LongName + random.Next(3), "1234"),
        };
    }
}

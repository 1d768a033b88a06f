using Actors.Entities;
using Actors.Entities.Queries;
using Actors.Storage;
using Actors.Storage.Queries;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using static Actors.Tests.Entities.Queries.ShowStore;

namespace Actors.Tests.Entities.Queries;

/// <summary>Tries to break the argument in src/Actors.Runtime/Entities/Queries/README.md.</summary>
public sealed class IndexBuildTests(SharedPostgres postgres)
{
    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [SecondTierData("postgres")]
    public async Task A_build_refuses_queries_until_it_ends_and_keeps_versions(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var old = await store.StartAsync<PlainShow>();
        var ids = Ids(IndexBuilder.RowsPerStep + 20);
        await Task.WhenAll(ids.Select(id => PutAsync(old, id, new ShowState { Price = 1 })));
        await InsertAsync(old, "of-0.1.0", """{"state":{"price":1},"tags":[]}""", version: 7);
        var before = await VersionsAsync(old);
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);

        Assert.Null(await TryFindAsync(host, "price = 1"));
        await Builder(host).StepAsync(Cancel);
        Assert.Null(await TryFindAsync(host, "price = 1"));

        // Another silo continues where the first one has stopped.
        await Builder(host).StepAsync(Cancel);

        Assert.Equal([.. ids, "of-0.1.0"], await FindAsync(host, "price = 1"));
        Assert.Equal(before, await VersionsAsync(host));
    }

    [Theory]
    [SecondTier]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task What_a_silo_without_the_index_writes_is_found_at_once(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var old = await store.StartAsync<PlainShow>();
        foreach (var id in (string[])["changed", "deleted", "kept"]) await PutAsync(old, id, new ShowState { Price = 1 });

        // It leaves a row without an entity, for its receipt.
        await Assert.ThrowsAsync<EntityRefusedException>(
            () => old.Client.Entities.ExecuteAsync("show", "absent", "no", "{}", null, Cancel));
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);
        await Builder(host).StepAsync(Cancel);

        // The activations are from before the build, and would keep the entries if they could still write.
        await PutAsync(old, "changed", new ShowState { Price = 5 });
        await PutAsync(old, "deleted", null);
        await PutAsync(old, "absent", new ShowState { Price = 3 });
        await PutAsync(old, "created", new ShowState { Price = 0 });
        await PutAsync(old, "created", new ShowState { Price = 4 });
        await PutAsync(old, "gone", new ShowState { Price = 2 });
        await PutAsync(old, "gone", null);

        string[] expected = ["kept", "absent", "created", "changed"];
        Assert.Equal(expected, await FindAsync(host, null, "price", limit: 1));
        Assert.Equal(expected.Reverse(), await FindAsync(host, null, "price desc", limit: 3));
        Assert.Equal(["kept", "created", "changed"], await FindAsync(host, "price != 3", limit: 1));
        Assert.Equal(["changed", "absent", "kept"], await FindAsync(host, "price in (1, 2, 3, 5)", "price desc", limit: 2));
        Assert.Equal(["created"], await FindAsync(host, "price < 5", prefix: "c"));
        Assert.Equal(3, (await host.Client.Entities.Query<ShowByPrice>().Where(show => show.Price > 1).CountAsync(Cancel)).Count);
        if (provider != "memory") Assert.Empty(await store.Copy.QueryAsync("select tag from record_tag where key in ('gone', 'deleted')"));

        await Task.WhenAll(Ids(EntryQuery.MarkedMax).Select(id => PutAsync(old, id, new ShowState())));
        Assert.Null(await TryFindAsync(host, "price > 0"));
        await Builder(host).StepAsync(Cancel);
        Assert.Equal(expected, await FindAsync(host, "price > 0"));
    }

    [Theory]
    [SecondTier]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task A_row_that_changes_under_the_build_is_marked(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var old = await store.StartAsync<PlainShow>();
        await PutAsync(old, "busy", new ShowState { Price = 1 });
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);
        var racing = new WritesAfterList(store.Database, () => PutAsync(old, "busy", new ShowState { Price = 2 }));

        var indexed = new IndexedDatabase(racing, racing, new QueryRoom(10), new SecretCipher([], NullLogger.Instance));
        await Builder(host, indexed).StepAsync(Cancel);

        Assert.Equal(["busy"], await FindAsync(host, "price = 2"));
    }

    [Fact]
    [SecondTier]
    public async Task A_write_in_progress_delays_the_registration_and_is_not_missed()
    {
        await using var store = await CreateAsync("postgres", postgres);
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);
        await using var writer = await store.Copy.ConnectAsync();
        await using var command = writer.CreateCommand();
        command.CommandText = "begin; insert into record (kind, key, slot, version, state, status, tags, updated_at) "
            + $$$"""values ('{{{Kind}}}', 'slow', 0, 1, '{"version":1,"state":{"price":1}}', 'present', '{}', now())""";
        await command.ExecuteNonQueryAsync(Cancel);

        await Builder(host).StepAsync(Cancel);
        Assert.Null(await TryFindAsync(host, "price = 1"));
        command.CommandText = "commit";
        await command.ExecuteNonQueryAsync(Cancel);
        await Eventually.HoldsAsync(() => Builder(host).StepAsync(Cancel));

        Assert.Equal(["slow"], await FindAsync(host, "price = 1"));
    }

    [Theory]
    [SecondTier]
    [SecondTierData("sqlite")]
    [SecondTierData("postgres")]
    public async Task Three_builds_write_during_a_build_and_every_answer_is_whole(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var old = await store.StartAsync<PlainShow>();
        var ids = Ids(300);
        await Task.WhenAll(ids.Select(id => PutAsync(old, id, new ShowState { Price = 1 })));
        List<ActorsTestHost> hosts = [old];
        var prices = ids.ToDictionary(id => id, _ => 1m);
        var random = new Random(5);
        var starting = Task.Run(async () => (await store.StartAsync<ShowByPrice>(), await store.StartAsync<Show>()), Cancel);
        while (!starting.IsCompleted) await WriteAsync();
        var (first, second) = await starting;
        hosts.AddRange(first, second);

        var answers = 0;
        await Eventually.HoldsAsync(async () =>
        {
            // While they are written, all entities stay in the result. One page is one moment.
            var writing = WriteAsync();
            if (await TryFindAsync(first, "price > 0") is { } during) Assert.Equal(ids, during.Order(StringComparer.Ordinal));
            await writing;
            if (await TryFindAsync(second, "price > 0") is not { } after) return false;
            Assert.Equal(ids.OrderBy(id => prices[id]), after);
            return ++answers == 15;
        });

        Task WriteAsync() => Task.WhenAll(random.GetItems(ids, 10).Distinct().Select(id =>
        {
            prices[id] = random.Next(1, 50);
            return PutAsync(hosts[random.Next(hosts.Count)], id, new ShowState { Price = prices[id] });
        }));
    }

    [Theory]
    [SecondTier]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task An_index_that_no_silo_declares_is_removed_and_can_come_back(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);
        await Builder(host).StepAsync(Cancel);
        await PutAsync(host, "a", new ShowState { Price = 1 }, tags: ["own"]);
        var old = await store.StartAsync<PlainShow>();
        await PutAsync(old, "b", new ShowState { Price = 2 });
        var entries = ((IStoreDriver)store.Database).Entries;
        await Eventually.ReadAsync(() => entries.ListRegistrationsAsync(Cancel), all => all is [{ UnusedSince: not null }]);
        Assert.Equal(["a", "b"], await FindAsync(host, "price > 0"));

        await old.AdvanceAsync(IndexRemover.UnusedMax);
        await Eventually.ReadAsync(() => entries.ListRegistrationsAsync(Cancel), all => all.Count == 0);

        var price = PriceIndex(host).Id;
        Assert.All(
            await store.Database.ListAsync(new RecordQuery { Kind = Kind }, Cancel), row => Assert.Null(EntryTags.Find(row.Tags, price)));
        if (provider != "memory") Assert.Empty(await store.Copy.QueryAsync("select tag from record_tag where key = 'b'"));
        Assert.Null(await TryFindAsync(host, "price > 0"));
        await Builder(host).StepAsync(Cancel);
        Assert.Equal(["a", "b"], await FindAsync(host, "price > 0"));
    }

    [Theory]
    [SecondTier]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task An_unreadable_entity_is_reported_until_it_can_be_read(string provider)
    {
        await using var store = await CreateAsync(provider, postgres);
        var old = await store.StartAsync<PlainShow>();
        await PutAsync(old, "good", new ShowState());
        await InsertAsync(old, "misfit", """{"version":1,"state":{"price":"free"}}""");
        await InsertAsync(old, "newer", """{"format":9}""");
        var host = await store.StartAsync<ShowByPrice>(WithoutBackground);
        await Builder(host).StepAsync(Cancel);
        await InsertAsync(old, "marked", """{"version":1,"state":{"price":"free"}}""");
        var query = host.Client.Entities.Query<ShowByPrice>().Where(show => show.Price == 0);

        var page = await query.ListAsync(cancellationToken: Cancel);
        var incomplete = await Assert.ThrowsAsync<ActorsException>(async () => await query.ListAllAsync(Cancel).ToListAsync(Cancel));

        Assert.Equal("good", page.Items.Single().Id);
        Assert.Equal(["marked", "misfit", "newer"], page.Unreadable);
        Assert.Equal(ActorsErrorCode.QueryIncomplete, incomplete.Code);
        Assert.Equal(
            """{"count":0,"unreadable":["newer"]}""",
            await host.Http.GetStringAsync("/v1/entity-types/show/count?where=price=0&prefix=n", Cancel));

        // As if the next build could read it.
        await store.Copy.QueryAsync("""update record set state = '{"version":1,"state":{"price":0}}' where key = 'misfit'""");
        await Builder(host).StepAsync(Cancel);
        Assert.Equal(["good", "misfit"], await FindAsync(host, "price = 0"));

        // As if the type of another member had changed since it was indexed.
        await store.Copy.QueryAsync("""update record set state = '{"version":1,"state":{"price":0,"note":7}}' where key = 'misfit'""");
        var changed = await query.ListAsync(cancellationToken: Cancel);
        Assert.Equal("good", changed.Items.Single().Id);
        Assert.Contains("misfit", changed.Unreadable);
    }

    [Fact]
    [SecondTier]
    public async Task A_complete_index_answers_while_a_better_one_is_built_and_keeps_its_cursors()
    {
        await using var store = await CreateAsync("memory", postgres);
        var host = await store.StartAsync<Show>(WithoutBackground);
        await PutAsync(host, "a", new ShowState { City = "Berlin", Free = 2 });
        await PutAsync(host, "b", new ShowState { City = "Berlin", Free = 1 });
        var request = new QueryEntities { Type = "show", Where = "city = Berlin", Limit = 1 };
        Assert.Null(await TryFindAsync(host, request.Where));

        await Builder(host, index: CityIndex(host, members: 2)).StepAsync(Cancel);
        var first = await host.Client.Entities.QueryAsync(request, Cancel);
        var count = await host.Client.Entities.Query<Show>().Where(show => show.City == "Berlin").CountAsync(Cancel);
        await Builder(host, index: CityIndex(host, members: 1)).StepAsync(Cancel);
        var second = await host.Client.Entities.QueryAsync(request with { Cursor = first.NextCursor }, Cancel);

        Assert.Equal(["b", "a"], first.Items.Concat(second.Items).Select(show => show.Id));
        Assert.Equal(2, count.Count);
        Assert.Equal(["a", "b"], await FindAsync(host, request.Where));
    }

    private static string[] Ids(int count) => [.. Enumerable.Range(0, count).Select(number => $"{number:D4}")];

    private static void WithoutBackground(ISiloBuilder silo) => silo.Services.Remove(
        silo.Services.Single(service => !service.IsKeyedService && service.ImplementationType == typeof(IndexService)));

    private static IndexDefinition PriceIndex(ActorsTestHost host)
        => host.Services.GetRequiredService<IndexCatalog>().Find("show")!.Indexes.Single(index => index.Name == "price");

    private static IndexDefinition CityIndex(ActorsTestHost host, int members)
        => host.Services.GetRequiredService<IndexCatalog>().Find("show")!.Indexes
            .Single(index => index.Members[0].Name == "city" && index.Members.Length == members);

    private static IndexBuilder Builder(ActorsTestHost host, IndexedDatabase? database = null, IndexDefinition? index = null)
    {
        var store = host.Services.GetRequiredService<RecordStore>();
        var type = host.Services.GetRequiredService<IndexCatalog>().Find("show")!;
        var writer = new EntryWriter(new StoreRecords(store), NullLogger.Instance);
        return new IndexBuilder(database ?? store.Entries!.Databases[0], type, index ?? PriceIndex(host), writer, NullLogger.Instance);
    }

    private static async Task InsertAsync(ActorsTestHost host, string id, string state, int version = 1)
    {
        var write = new RecordWrite
        {
            Key = RecordKey.Create(Kind, id),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            VersionStep = version,
            State = state,
            Status = EntityState.Present,
        };
        Assert.Equal(WriteResult.Committed, await host.Services.GetRequiredService<RecordStore>().CommitAsync(write));
    }

    private static async Task<List<(string, long, DateTimeOffset)>> VersionsAsync(ActorsTestHost host)
        => await host.Client.Entities.ListAllAsync(new ListEntities { Type = "show" }, Cancel)
            .Select(show => (show.Id, show.Version, show.UpdatedAt)).ToListAsync(Cancel);

    private sealed class WritesAfterList(IRecordDatabase inner, Func<Task> write) : DatabaseDecorator(inner)
    {
        public override async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        {
            var rows = await Inner.ListAsync(query, cancellationToken);
            await write();
            return rows;
        }
    }
}

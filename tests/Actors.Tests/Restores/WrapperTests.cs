using Actors.Feed;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Restores;

/// <summary>Users' own databases and stores keep the safeguards of ours that they wrap, or are refused at the start.</summary>
public sealed class WrapperTests(SharedPostgres postgres) : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("the database")]
    [SecondTierData("the store")]
    [SecondTierData("the store, but reads from the database")]
    [SecondTierData("a second store on the same database, behind a queue")]
    public async Task A_node_with_a_wrapper_writes_and_holds_grants_after_a_restore(string wrapped)
    {
        await using var node = await RestoredNode.StartAsync(wrapped switch
        {
            "the database" => WrapDatabase,
            "the store" => WrapStore(services => services.GetRequiredService<RecordStore>()),
            "the store, but reads from the database" => WrapStore(services
                => new ReadingPast(services.GetRequiredService<RecordStore>(), services.GetRequiredService<IRecordDatabase>())),
            _ => WrapStore(services
                => new Queueing(new RecordStore([.. services.GetServices<IRecordDatabase>()], new(), TimeProvider.System))),
        });
        node.BackUp();
        var lost = await AcquireAsync();
        await node.RestoreAsync();

        Assert.Equal("recovering", (await AcquireAsync()).Code);
        Assert.Equal(201, (await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 1 })).Status);
        await node.EndHoldAsync();
        Assert.True((await AcquireAsync()).Number("fencingToken") > lost.Number("fencingToken"));

        var purge = await Assert.ThrowsAsync<ActorsException>(() => node.Client.Entities.PurgeAsync("document", "d", null, Cancel));
        Assert.Equal(ActorsErrorCode.NotSupported, purge.Code);

        Task<RestoredNode.Answer> AcquireAsync() => node.SendAsync(HttpMethod.Post, "locks/l/leases", new { owner = "a", ttlSeconds = 60 });
    }

    [Fact]
    public async Task A_write_from_before_a_recovery_conflicts_through_a_wrapper()
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new DatabaseWrapper(new DatabaseWrapper(Sqlite())));
        var outdated = await silo.DecideAsync("k");
        var epoch = await silo.Store.RecoverAsync(hold: null, above: null, Cancel);

        Assert.Equal(WriteResult.Conflict, await silo.Store.CommitAsync(outdated));
        Assert.Equal(epoch + 1, await silo.WriteAsync("k"));
    }

    [Fact]
    [SecondTier]
    public async Task Wrappers_around_several_databases_follow_a_move_and_a_recovery()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var databases = store.Addresses.Select(address => new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address }));
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, [.. databases.Select(one => new RebuildingReads(one))]);
        var key = GrowingStore.MovedFirst().First();
        var version = await silo.WriteAsync(key);

        await store.RunAsync(PlanAction.Add, 1);
        Assert.Equal(version + 1, await silo.WriteAsync(key));

        var epoch = await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        Assert.Equal(epoch + 1, await silo.WriteAsync(key));
    }

    [Fact]
    public async Task A_wrapper_that_keeps_the_first_id_it_has_read_leaves_the_store_and_its_cursors_as_they_are()
    {
        FeedCursor cursor;
        await using (var wrapped = await OpenStore.OfAsync(TimeProvider.System, new CachingId(Sqlite())))
        {
            await wrapped.WriteAsync("a", "first");
            cursor = await wrapped.Store.FeedEndAsync(Cancel);
            await wrapped.WriteAsync("a", "second");
            Assert.Equal(["second"], await wrapped.EventsAfterAsync(cursor));
        }

        await using var plain = await OpenStore.OfAsync(TimeProvider.System, Sqlite());
        Assert.Equal(["second"], await plain.EventsAfterAsync(cursor));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_wrapper_that_rebuilds_only_some_writes_is_reported_and_confirms_none_after_a_recovery(bool onlyEvents)
    {
        var log = new FakeLogger<RecordStore>();
        var wrapper = new Rebuilding(Sqlite(), spared: "probe", onlyEvents);
        await using var silo = new OpenStore(new RecordStore([wrapper], new(), TimeProvider.System, log));
        await silo.Store.MigrateAsync(Cancel);
        var records = new StoreRecords(silo.Store, silo.Store);

        Assert.Equal(WriteResult.Committed, await records.CommitAsync(await DecideAsync()));
        Assert.Equal(LogLevel.Error, log.LatestRecord.Level);

        await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        var write = await DecideAsync();
        await Assert.ThrowsAsync<StoreOverloadedException>(() => records.CommitAsync(write));
        await Assert.ThrowsAsync<CommitUnknownException>(() => new StoreRecords(silo.Store, silo.Store).CommitAsync(write));

        async Task<RecordWrite> DecideAsync()
            => await silo.DecideAsync("k") with { Events = [new NewEvent("changed", "{}") { Id = Guid.NewGuid() }] };
    }

    [Fact]
    public async Task A_wrapper_that_decodes_states_does_not_end_a_list_early()
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new Trimming(new MemoryDatabase(TimeProvider.System)));
        RecordWrite[] writes = [await silo.DecideAsync("a"), await silo.DecideAsync("b")];
        foreach (var write in writes) await silo.Store.CommitAsync(write with { State = "{}".PadRight(10_000) });

        var page = await silo.Store.PageAsync(new RecordQuery { Kind = writes[0].Key.Kind, BytesMax = 5_000 }, Cancel);

        Assert.Equal(2, page.Records.Count);
    }

    [Fact]
    public async Task A_store_of_its_own_is_not_judged_by_the_database_that_it_leaves_unused()
    {
        var log = new FakeLogger<RecordStore>();
        await using var unused = new RecordStore([Sqlite()], new RecordStoreOptions(), TimeProvider.System, log);
        await unused.RecoverAsync(hold: null, above: null, Cancel);
        await using var own = await OpenStore.OfAsync(TimeProvider.System, new Rebuilding(new MemoryDatabase(TimeProvider.System)));
        var records = new StoreRecords(new StoreWrapper(own.Store), unused);
        var write = await own.DecideAsync("k");

        Assert.Equal((0, WriteResult.Committed), (records.EpochOf(write.Key), await records.CommitAsync(write)));
        Assert.DoesNotContain(log.Collector.GetSnapshot(), entry => entry.Level == LogLevel.Error);
    }

    [Fact]
    public async Task A_wrapper_that_hides_our_database_is_refused() => await AssertRefusedAsync(new OwnId(Sqlite()), "its Id");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_wrapper_that_rebuilds_writes_or_their_events_is_refused(bool onlyEvents)
        => await AssertRefusedAsync(new Rebuilding(Sqlite(), onlyEvents: onlyEvents), "'with'");

    [Fact]
    public async Task A_wrapper_may_add_or_drop_events_but_replace_one_only_with_its_copy()
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new MemoryDatabase(TimeProvider.System));
        var (own, audit) = (new NewEvent("changed", "{}") { Id = Guid.NewGuid() }, new NewEvent("audit", "{}"));
        var sent = await silo.DecideAsync("k") with { Events = [own] };
        NewEvent[][] copied = [[], [audit, own], [audit, own with { Type = "acme.changed", Data = "[]" }]];
        NewEvent[][] rebuilt = [[new(own.Type, own.Data), audit], [new("acme.changed", own.Data)], [new("acme.changed", "[]")]];

        Assert.All(copied, events => Assert.True((sent with { Events = [.. events] }).IsCopyOf(sent)));
        Assert.All(rebuilt, events => Assert.False((sent with { Events = [.. events] }).IsCopyOf(sent)));
    }

    [Fact]
    public async Task A_wrapper_may_drop_and_change_events_of_a_commit_that_a_subscription_shares_with_a_caller()
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new MemoryDatabase(TimeProvider.System));
        var (caused, called) = (new NewEvent("put", "{}") { Id = Guid.NewGuid() }, new NewEvent("patched", "{}"));
        var sent = await silo.DecideAsync("k") with { Events = [caused, called] };
        NewEvent[][] copied = [[caused], [called], [called with { Type = "acme.patched" }]];

        Assert.All(copied, events => Assert.True((sent with { Events = [.. events] }).IsCopyOf(sent)));
        Assert.False((sent with { Events = [new(caused.Type, caused.Data), called] }).IsCopyOf(sent));
    }

    // Subscriptions take a second event with the same id for a repeat, and give it no effect.
    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(0, false)]
    [InlineData(0, true)]
    public async Task A_copy_that_a_wrapper_adds_gets_its_own_id_with_the_same_hops_and_no_type(int hops, bool hasEnvelope)
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new Auditing(Sqlite()));
        var cursor = await silo.Store.FeedEndAsync(Cancel);
        var caused = new NewEvent("put", "{}") { Id = EventIds.Create(hops, hasEnvelope) };

        await silo.Store.CommitAsync(await silo.DecideAsync("k") with { Events = [caused] });

        var read = await silo.Store.ReadFeedAsync(cursor, new FeedFilter(), 10, Cancel);
        var events = read.Events.Select(one => one.Event).ToList();
        Assert.Equal(["before", "put", "after"], events.Select(one => one.Type));
        Assert.Equal(caused.Id, events[1].Id);
        Assert.Distinct(events.Select(one => one.Id));
        Assert.All([events[0].Id, events[2].Id], copy =>
        {
            Assert.Equal((hops, false), (EventIds.HopsOf(copy), EventIds.HasEnvelope(copy)));

            // Streams look for the .NET type of an event whose id has version 8 and no hops.
            Assert.Equal(hops > 0 ? 8 : 4, copy.Version);
        });
    }

    [Fact]
    public void A_copy_in_the_write_of_another_record_gets_its_own_id_with_the_same_hops()
    {
        var sent = WriteOf(EventIds.Create(hops: 3));
        var other = RecordKey.Create("audit", "k");
        RecordWrite[] mirrored =
        [
            sent with { Key = other },
            sent with { Key = other, Events = [sent.Events[0] with { Type = "seen" }, new("audit", "{}")] },
            new() { Events = sent.Events, Key = other, Action = WriteAction.Insert, ExpectedVersion = 0 },
        ];

        var ids = mirrored.Append(sent).Select(write => write.Events[0].Id!.Value).ToList();

        Assert.Distinct(ids);
        Assert.All(ids, id => Assert.Equal(3, EventIds.HopsOf(id)));
        Assert.All(mirrored, write => Assert.True(write.IsCopyOf(sent)));
    }

    [Fact]
    public void A_published_event_keeps_the_id_of_its_envelope_if_a_wrapper_changes_its_key()
    {
        var sent = WriteOf(EventIds.Create(hops: 3, hasEnvelope: true));

        Assert.Equal(sent.Events[0].Id, (sent with { Key = RecordKey.Create("test", "tenant-k") }).Events[0].Id);
    }

    [Fact]
    public async Task The_log_says_that_loops_through_events_of_a_wrapper_are_not_stopped()
    {
        var log = new FakeLogger<RecordStore>();
        await using var store = new RecordStore([new DatabaseWrapper(Sqlite())], new RecordStoreOptions(), TimeProvider.System, log);
        await store.MigrateAsync(Cancel);

        Assert.Contains("loops through events that it adds", Assert.Single(log.Collector.GetSnapshot()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_that_wraps_another_than_the_registered_one_is_refused()
    {
        await using var other = await OpenStore.OfAsync(TimeProvider.System, Sqlite());
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(
            () => ActorsTestHost.StartAsync(silo: WrapStore(_ => other.Store)));
        Assert.Contains("GetRequiredService<RecordStore>()", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_driver_of_its_own_works_and_the_log_says_what_it_lacks()
    {
        var log = new FakeLogger<RecordStore>();
        var database = new OwnId(new MemoryDatabase(TimeProvider.System));
        await using var silo = new OpenStore(new RecordStore([database], new RecordStoreOptions(), TimeProvider.System, log));
        await silo.Store.MigrateAsync(Cancel);

        Assert.Empty(await database.ListKindsAsync("", Cancel));
        Assert.Equal(1, await silo.WriteAsync("k"));
        Assert.Contains("can repeat after a restore", Assert.Single(log.Collector.GetSnapshot()).Message, StringComparison.Ordinal);
    }

    private static RecordWrite WriteOf(Guid eventId) => new()
    {
        Key = RecordKey.Create("test", "k"),
        Action = WriteAction.Insert,
        ExpectedVersion = 0,
        Events = [new NewEvent("put", "{}") { Id = eventId }],
    };

    private static async Task AssertRefusedAsync(IRecordDatabase wrapper, string remedy)
    {
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenStore.OfAsync(TimeProvider.System, wrapper));
        Assert.Contains(remedy, refusal.Message, StringComparison.Ordinal);
    }

    private static void WrapDatabase(ISiloBuilder silo)
    {
        var ours = silo.Services.Single(service => service.ServiceType == typeof(IRecordDatabase));
        silo.Services.Remove(ours);
        silo.Services.AddSingleton<IRecordDatabase>(
            provider => new DatabaseWrapper((IRecordDatabase)ours.ImplementationFactory!(provider)));
    }

    private static Action<ISiloBuilder> WrapStore(Func<IServiceProvider, IRecordStore> inner)
        => silo => silo.Services.AddSingleton<IRecordStore>(provider => new StoreWrapper(inner(provider)));

    private SqliteDatabase Sqlite() => new(new SqliteStorageOptions { Path = _folder.Combine("a.db") }, TimeProvider.System);

    private sealed class OwnId(IRecordDatabase inner) : DatabaseWrapper(inner)
    {
        public override string Id => "0000000a";
    }

    private sealed class Queueing(IRecordStore inner) : StoreWrapper(inner)
    {
        public override Task<WriteResult> CommitAsync(RecordWrite write)
        {
            using var flow = ExecutionContext.SuppressFlow();
            return Task.Run(() => base.CommitAsync(write));
        }
    }

    private sealed class ReadingPast(IRecordStore inner, IRecordDatabase database) : StoreWrapper(inner)
    {
        public override async Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
            => (await database.ReadAsync([key], cancellationToken))[0];
    }

    private sealed class CachingId(IRecordDatabase inner) : DatabaseWrapper(inner)
    {
        public override string Id => field ??= base.Id;
    }

    private sealed class Rebuilding(IRecordDatabase inner, string? spared = null, bool onlyEvents = false) : DatabaseWrapper(inner)
    {
        public override Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
            => base.CommitAsync([.. writes.Select(write => write.Key.Kind == spared ? write : Rebuild(write))]);

        private RecordWrite Rebuild(RecordWrite write) => onlyEvents
            ? write with { Events = [.. write.Events.Select(one => new NewEvent(one.Type, one.Data, one.By))] }
            : new() { Key = write.Key, Action = write.Action, ExpectedVersion = write.ExpectedVersion };
    }

    private sealed class Auditing(IRecordDatabase inner) : DatabaseWrapper(inner)
    {
        public override Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
            => base.CommitAsync([.. writes.Select(write => write with { Events = [.. write.Events.SelectMany(Surround)] })]);

        private static NewEvent[] Surround(NewEvent one) => [one with { Type = "before" }, one, one with { Type = "after" }];
    }

    private sealed class Trimming(IRecordDatabase inner) : DatabaseWrapper(inner)
    {
        public override async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
            => [.. (await base.ListAsync(query, cancellationToken)).Select(row => row with { State = row.State.Trim() })];
    }

    private sealed class RebuildingReads(IRecordDatabase inner) : DatabaseWrapper(inner)
    {
        public override async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(
            IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
            => [.. (await base.ReadAsync(keys, cancellationToken)).Select(read => new RecordSnapshot(read.Record, read.Floor, read.Now))];
    }
}

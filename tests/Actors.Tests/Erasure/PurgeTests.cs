using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Erasure;
using Actors.Feed;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Security;
using Actors.Tests.Support;
using Shop;
using static Actors.Tests.Erasure.PurgeWorld;

namespace Actors.Tests.Erasure;

public sealed class PurgeNode : IAsyncLifetime
{
    internal MemoryDatabase Memory { get; } = new(TimeProvider.System);

    internal ActorsTestHost Host { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Host = await StartAsync(actors => actors.UseDatabase(Memory));

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}

public sealed class PurgeTests(PurgeNode node, GuardedNode guarded) : IClassFixture<PurgeNode>, IClassFixture<GuardedNode>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task A_repeat_of_an_earlier_request_has_no_effect_and_a_refusal_stays_one()
    {
        await Host.SendAsync("repeat", "hello", "done");
        await Host.SendAsync("repeat", "!hello", "refused");
        Assert.Equal(new PurgeResult(1, 0), await PurgeAsync("repeat"));

        Assert.Equal(
            ActorsErrorCode.Purged, Assert.IsType<CommandReply.Refused>(await Host.SendAsync("repeat", "hello", "done")).Refusal.Code);
        var refusal = Assert.IsType<CommandReply.Refused>(await Host.SendAsync("repeat", "!hello", "refused")).Refusal;
        Assert.Equal("rude", refusal.Reason);
        Assert.DoesNotContain("hello", refusal.Detail, StringComparison.Ordinal);
        Assert.Null(await CountAsync("repeat"));
    }

    [Theory]
    [InlineData("hello", 1)]
    [InlineData("nothing", null)]
    [InlineData("!hello", null)]
    public async Task An_undo_runs_exactly_if_its_purged_step_has_changed_something(string step, int? undone)
    {
        await Host.SendAsync($"undo-{step}", step, "do");
        await PurgeAsync($"undo-{step}");

        Assert.IsType<CommandReply.Done>(await Host.SendAsync($"undo-{step}", "sorry", "undo", undoes: "do"));
        Assert.Equal(undone, await CountAsync($"undo-{step}"));
    }

    [Fact]
    public async Task Versions_and_fences_outlast_a_purge()
    {
        var echo = Host.Client.Entities.Get<Echo>("fenced");
        var before = await echo.ExecuteVersionedAsync(new Say("a"), new ExecuteOptions { Fence = new Fence("lock", 5) }, Cancel);
        await PurgeAsync("fenced");

        var stale = new ExecuteOptions { Fence = new Fence("lock", 4) };
        Assert.Equal(ActorsErrorCode.StaleFencingToken, await CodeAsync(() => echo.ExecuteAsync(new Say("b"), stale, Cancel)));
        Assert.True((await echo.ExecuteVersionedAsync(new Say("c"), cancellationToken: Cancel)).Version > before.Version);
    }

    [Fact]
    public async Task A_repeated_purge_spares_what_was_created_since()
    {
        await Host.SendAsync("again", "old", "1");
        await PurgeAsync("again", "request");
        await Host.SendAsync("again", "new", "2");

        Assert.Equal(new PurgeResult(1, 0), await PurgeAsync("again", "request"));
        Assert.Equal(1, await CountAsync("again"));
    }

    [Fact]
    public async Task Commands_that_race_a_purge_are_either_erased_or_whole()
    {
        for (var round = 0; round < 10; round++)
        {
            var id = $"race-{round}";
            var sent = 0;
            await Host.SendAsync(id, "first", "first");
            var purge = PurgeAsync(id);
            await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
            {
                // All are repeated at once below, and an entity lets only 2,048 commands wait.
                while (!purge.IsCompleted && sent < 1000) await Host.SendAsync(id, "hello", $"{Interlocked.Increment(ref sent)}");
            }));
            await purge;

            var later = await CountAsync(id) ?? 0;
            var repeats = await Task.WhenAll(Enumerable.Range(1, sent).Select(n => Host.SendAsync(id, "hello", $"{n}")));
            var events = (await Host.EventsAsync("entity/echo", id)).Where(read => read.Type != FeedEvent.PurgedType);
            Assert.Equal(later, repeats.Count(reply => reply is CommandReply.Done));
            Assert.Equal(Enumerable.Range(1, later), events.Select(read => ActorsJson.Read<EchoState>(read.Data).Count));
        }
    }

    [Theory]
    [InlineData("echo", """{"state":{"count":"many"},"version":1}""")]
    [InlineData("retired", """{"state":{"name":"Ada"},"version":1}""")]
    public async Task An_entity_that_no_class_can_read_is_purged(string type, string row)
    {
        var key = RecordKey.Create($"entity/{type}", "unreadable");
        var floor = (await node.Memory.ReadAsync([key], Cancel))[0].Floor;
        await node.Memory.CommitAsync([new RecordWrite { Key = key, Action = WriteAction.Insert, ExpectedVersion = floor, State = row }]);

        Assert.Equal(new PurgeResult(1, 0), await Host.Client.Entities.PurgeAsync(type, "unreadable", cancellationToken: Cancel));
        Assert.Null(EntityState.Type.Read((await node.Memory.ReadAsync([key], Cancel))[0].Record!).State);
    }

    [Fact]
    public async Task A_purged_saga_does_not_start_again_and_a_running_one_is_left_alone()
    {
        var ended = await Host.GreetAsync("ended", "bo", "hello");
        var running = await Host.GreetAsync("running", "bo", "hello", ends: false);

        Assert.Equal(ActorsErrorCode.SagaNotEnded, await CodeAsync(() => running.PurgeAsync(cancellationToken: Cancel)));
        Assert.Equal(
            new PurgeResult(1, 1), await Host.Client.Sagas.PurgeAsync(new ListSagas { Tag = "customer:bo" }, cancellationToken: Cancel));
        Assert.Equal(
            new PurgeResult(0, 0), await Host.Client.Sagas.PurgeAsync(new ListSagas { Prefix = "ended" }, cancellationToken: Cancel));

        Assert.Equal(ActorsErrorCode.Purged, await CodeAsync(() => Host.GreetAsync("ended", "bo", "hello")));
        var purged = await ended.DescribeAsync(Cancel);
        Assert.Equal((SagaStatus.Completed, "{}", null, true), (purged.Status, purged.Input, purged.Result, purged.IsPurged));
        Assert.Equal("""{"text":"hello"}""", (await running.DescribeAsync(Cancel)).Input);
        Assert.Equal(1, await CountAsync("hall-ended"));
    }

    [Fact]
    public async Task A_filter_purges_more_sagas_than_one_batch_has()
    {
        await Parallel.ForAsync(0, 510, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (i, _) =>
            await (await Host.GreetAsync($"many-{i}", "many", "hello", ends: false)).TerminateAsync(cancellationToken: Cancel));
        var filter = new ListSagas { Tag = "customer:many" };

        Assert.Equal(new PurgeResult(510, 0), await Host.Client.Sagas.PurgeAsync(filter, cancellationToken: Cancel));
        Assert.Equal(0, await Host.Client.Sagas.CountAsync(filter, Cancel));
    }

    [Fact]
    public async Task Subscriptions_that_are_behind_get_no_purged_event_and_go_on()
    {
        var events = new EventSelection("entity/echo", [], "behind");
        await Host.Client.Subscriptions.OpenAsync(
            "pull", new OpenSubscription(events, "") { To = new Destination { IsPulled = true } }, Cancel);
        await Host.SendAsync("behind", "old", "1");
        await Host.SendAsync("behind", "old", "2");
        var first = await Eventually.ReadAsync(PullAsync, pulled => pulled.Length > 0);
        await PurgeAsync("behind");
        await Host.SendAsync("behind", "new", "3");
        await Host.Client.Subscriptions.AcknowledgeAsync("pull", new AcknowledgeEvents([first[0].Id], []), Cancel);

        var next = await Eventually.ReadAsync(PullAsync, pulled => pulled.Length > 0);
        Assert.Equal((await Host.EventsAsync("entity/echo", "behind"))[^1].Id, next[0].Id);

        Task<ImmutableArray<FeedEvent>> PullAsync()
            => Host.Client.Subscriptions.PullAsync("pull", wait: TimeSpan.FromSeconds(1), cancellationToken: Cancel);
    }

    [Fact]
    public async Task A_subscription_that_repeats_what_was_purged_goes_on()
    {
        var events = new EventSelection("entity/customer", [], "twice");
        var to = new Destination { Command = new CommandDestination("echo", "say", Body: """{"text":"hello"}"""), Attempts = 1 };
        await Host.Client.Subscriptions.OpenAsync("twice", new OpenSubscription(events, "") { To = to }, Cancel);
        await Host.RegisterAsync("twice", "a@example.com");
        await Eventually.HoldsAsync(async () => await CountAsync("twice") == 1);
        await PurgeAsync("twice");
        await Host.Client.Subscriptions.ActAsync("twice", new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await Host.RegisterAsync("twice", "b@example.com");

        await Eventually.HoldsAsync(async () => await CountAsync("twice") is not null);
        await Host.SendAsync("twice", "hello", "last");
        Assert.Equal(2, await CountAsync("twice"));
    }

    [Theory]
    [InlineData("/v1/sagas/purge", 400, "invalid-request")]
    [InlineData("/v1/sagas/purge?status=completed", 400, "invalid-request")]
    [InlineData("/v1/sagas/purge?tag=", 400, "invalid-request")]
    [InlineData("/v1/sagas/purge?tga=a", 400, "invalid-request")]
    [InlineData("/v1/sagas/purge?tag=a&status=running", 409, "saga-not-ended")]
    [InlineData("/v1/sagas/purge?definition=place-odrer", 404, "unknown-saga-definition")]
    [InlineData("/v1/sagas/place-order/none/purge", 404, "not-found")]
    [InlineData("/v1/entities/custmer/ada/purge", 404, "unknown-entity-type")]
    [InlineData("/v1/entities/access-token/a/purge", 404, "unknown-entity-type")]
    public async Task A_mistake_is_refused(string path, int status, string code)
    {
        var (answered, problem) = await guarded.SendAsync(GuardedNode.Owner, HttpMethod.Post, path);
        Assert.Equal((status, code), (answered, (string?)problem!["code"]));
    }

    [Fact]
    public async Task A_purge_needs_its_own_right_and_says_who_and_why()
    {
        const string path = "/v1/entities/customer/ada/purge";
        await guarded.Host.Client.Entities.Get<Customer>("ada").ExecuteAsync(new Register("Ada", "a@b"), cancellationToken: Cancel);
        var others = await guarded.TokenAsync("walter", "*:write:*", "*:operate:*", "sagas:purge:*");
        var officer = await guarded.TokenAsync("olga", "entities:purge:customer/*");
        Assert.Equal(403, (await guarded.SendAsync(others, HttpMethod.Post, path)).Status);
        Assert.Equal(403, (await guarded.SendAsync(officer, HttpMethod.Get, "/v1/entities/customer/ada")).Status);

        var (_, result) = await guarded.SendAsync(officer, HttpMethod.Post, path, """{"reason":"Request 7"}""");

        Assert.Equal("""{"purged":1,"unfinished":0}""", result!.ToJsonString());
        var audit = await guarded.Host.Client.Events.ReadAsync(
            new ReadFeed { After = "", Kind = "purge", Types = [AuditEvents.All] }, Cancel);
        Assert.Equal(
            [("olga", """{"records":["entity/customer/ada"],"reason":"Request 7"}""")], audit.Events.Select(read => (read.By, read.Data)));
    }

    [Fact]
    [SecondTier]
    public async Task A_purge_that_a_crash_has_interrupted_is_not_reported_and_ends_by_itself()
    {
        await using var memory = new MemoryDatabase(TimeProvider.System);
        var database = new WithoutErasure(memory);
        await using var host = await StartAsync(actors => actors.UseDatabase(database));
        await host.SendAsync("crash", "old", "1");
        using var giveUp = new CancellationTokenSource();
        var purge = host.Client.Entities.PurgeAsync("echo", "crash", cancellationToken: giveUp.Token);
        await Eventually.HoldsAsync(async () => await host.Client.Entities.DescribeAsync("echo", "crash", Cancel) is null);
        await host.SendAsync("crash", "new", "2");
        Assert.False(purge.IsCompleted);
        Assert.Empty(await host.EventsAsync("purge"));
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => purge);

        await host.RestartAsync(crash: true);
        database.IsRepaired = true;

        await Eventually.HoldsAsync(async () => (await host.EventsAsync("purge")).Count == 1);
        Assert.IsType<CommandReply.Refused>(await host.SendAsync("crash", "old", "1"));
        Assert.Equal("\"new\"", Assert.IsType<CommandReply.Done>(await host.SendAsync("crash", "new", "2")).Body);
        Assert.Equal(["$purged", "$purged", "echo-state"], (await host.EventsAsync("entity/echo")).Select(read => read.Type));
    }

    [Fact]
    [SecondTier]
    public async Task A_silo_forgets_the_events_in_its_memory_when_another_one_purges()
    {
        await using var other = new RecordStore([new KeptDatabase(node.Memory)], new RecordStoreOptions(), TimeProvider.System);
        await other.MigrateAsync(Cancel);
        var start = await other.FeedEndAsync(Cancel);
        var filter = new FeedFilter("entity/echo", "cached") { MayLag = true };
        await other.WaitForEventsAsync(start, TimeSpan.FromSeconds(1), Cancel);
        await Host.SendAsync("cached", "hello", "1");
        await Eventually.HoldsAsync(async () => await TypesAsync() == "echo-state");

        await PurgeAsync("cached");

        await Eventually.HoldsAsync(async () => await TypesAsync() == "$purged $purged");

        async Task<string> TypesAsync()
            => string.Join(' ', (await other.ReadFeedAsync(start, filter, 1000, Cancel)).Events.Select(read => read.Event.Type));
    }

    private Task<PurgeResult> PurgeAsync(string id, string? requestId = null)
        => Host.Client.Entities.Get<Echo>(id).PurgeAsync(new PurgeOptions { RequestId = requestId }, Cancel)
            .WaitAsync(Eventually.DefaultTimeout, Cancel);

    private async Task<int?> CountAsync(string id) => (await Host.Client.Entities.Get<Echo>(id).DescribeAsync(Cancel))?.State.Count;

    /// <summary>Fails in the middle of each purge until it is repaired.</summary>
    private sealed class WithoutErasure(IRecordDatabase inner) : DatabaseDecorator(inner), IStoreDriver, IDatabaseEraser
    {
        internal bool IsRepaired { get; set; }

        IDatabaseEraser IStoreDriver.Eraser => IsRepaired ? ((IStoreDriver)Inner).Eraser : this;

        public IAsyncEnumerable<IReadOnlyList<FoundEvent>> FindEventsAsync(
            IReadOnlyCollection<string> records, string type, CancellationToken cancel)
            => ((IStoreDriver)Inner).Eraser.FindEventsAsync(records, type, cancel);

        public Task ReplaceEventsAsync(IReadOnlyList<FoundEvent> events, CancellationToken cancel)
            => ((IStoreDriver)Inner).Eraser.ReplaceEventsAsync(events, cancel);

        public IAsyncEnumerable<IReadOnlyList<FoundReceipt>> FindReceiptsAsync(IReadOnlyCollection<string> marks, CancellationToken cancel)
            => throw new IOException("Injected.");

        public Task<Dictionary<Guid, string>> ReadRepliesAsync(IReadOnlyList<FoundReceipt> receipts, CancellationToken cancel)
            => throw new IOException("Injected.");

        public Task CompactAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task ReplaceReceiptsAsync(IReadOnlyList<(FoundReceipt Found, StoredReceipt Next)> receipts, CancellationToken cancel)
            => throw new IOException("Injected.");
    }
}

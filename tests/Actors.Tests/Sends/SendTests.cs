using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Security;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sends;

public sealed class SendTests(SendTests.Node node) : IClassFixture<SendTests.Node>
{
    private ActorsTestHost Host => node.Host;

    private EntityClient Entities => Host.Client.Entities;

    [Fact]
    public async Task Sends_arrive_once_and_in_order_through_replays_and_lost_commits()
    {
        string[] notes = [.. Enumerable.Range(0, 10).Select(i => $"{i}")];
        Host.LoseReply("in-1");
        Host.LoseChange("in-2");
        Host.LoseChange("out-3");
        Host.LoseReply("out-4");

        await Task.WhenAll(Enumerable.Range(0, 5).Select(async i =>
        {
            var dispatch = new Dispatch($"in-{i}", [.. notes.Select(note => new Letter(note))]);
            for (var repeat = 0; repeat < 2; repeat++)
            {
                await Entities.Get<Post>($"out-{i}").ExecuteAsync(dispatch, new ExecuteOptions { RequestId = "once" }, Cancel);
            }
        }));
        await SettleAsync();

        for (var i = 0; i < 5; i++) Assert.Equal(notes, await NotesAsync($"in-{i}"));
        Assert.Empty(await TimersAsync("out-1"));
    }

    [Fact]
    public async Task A_send_whose_delivery_was_not_recorded_is_not_executed_again()
    {
        await ExecuteAsync("forgetful", new Dispatch("patient", [new("1", "refuse")]));
        await SettleAsync();
        await ExecuteAsync("patient", new Repair());
        Host.LoseChange("forgetful");

        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await SettleAsync();

        Assert.Equal(["1"], await NotesAsync("patient"));
        Assert.Empty(await TimersAsync("forgetful"));
    }

    [Fact]
    public async Task A_saga_is_started_once_by_its_entity_and_another_input_is_a_failure()
    {
        Host.LoseReply("errand");
        await ExecuteAsync("boss", new Hire("errand", "client", "1"));
        await ExecuteAsync("boss", new Hire("errand", "client", "2"));
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await SettleAsync();

        Assert.Equal(["1"], await NotesAsync("client"));
        var failed = Assert.Single(await TimersAsync("boss"));
        Assert.Equal(("start", "saga/courier/errand", "saga-input-differs"), (failed.Command, failed.Target, failed.Failure?.Code));
        Assert.Equal("entity/post/boss", (await EventsAsync("errand"))[0].By);
    }

    [Theory]
    [InlineData("same")]
    [InlineData("other")]
    [InlineData("caller")]
    public async Task A_start_with_a_taken_id_fails_visibly_also_with_the_same_input(string first)
    {
        var (saga, sender) = ($"taken-{first}", $"renewing-{first}");
        var hire = new Hire(saga, saga, "1");
        if (first == "caller") await Host.Client.Sagas.StartAsync<Courier>(saga, new Errand(saga, "1"), cancellationToken: Cancel);
        else await ExecuteAsync(first == "same" ? sender : "rival", hire);
        await SettleAsync();

        await ExecuteAsync(sender, hire);
        await SettleAsync();

        Assert.Equal("saga-id-taken", Assert.Single(await TimersAsync(sender)).Failure?.Code);
        Assert.Equal(["1"], await NotesAsync(saga));
    }

    [Fact]
    public async Task A_start_with_a_taken_id_is_not_tried_again_by_itself_when_that_saga_is_deleted()
    {
        var hire = new Hire("expiring", "expiring", "1");
        await ExecuteAsync("again", hire);
        await SettleAsync();
        await Host.AdvanceAsync(TimeSpan.FromDays(10));
        await ExecuteAsync("again", hire);
        await SettleAsync();

        await Host.AdvanceAsync(TimeSpan.FromDays(21));
        await Host.AdvanceAsync(TimeSpan.FromDays(1));

        var failed = Assert.Single(await TimersAsync("again"));
        Assert.Equal("saga-id-taken", failed.Failure?.Code);
        await ActAsync("again", failed.Name, TimerVerb.Retry);
        await SettleAsync();
        Assert.Equal(["1", "1"], await NotesAsync("expiring"));
    }

    [Fact]
    public async Task A_repeat_of_a_start_finds_its_own_saga()
    {
        var later = DateTimeOffset.MaxValue;
        Assert.Null(await StartAsync("repeated", triedSince: later));
        Assert.Null(await StartAsync("repeated", triedSince: later));
    }

    [Theory]
    [InlineData(-600, null)]
    [InlineData(5, null)]
    [InlineData(600, "saga-id-taken")]
    public async Task A_saga_of_an_earlier_release_belongs_to_a_send_that_was_pending_at_its_start(int triedAfterSeconds, string? code)
    {
        var id = $"untagged{triedAfterSeconds}";
        new CalledBy("entity/post/sender").Enter();
        var saga = await Host.Client.Sagas.StartAsync<Courier>(id, new Errand(id, "1"), cancellationToken: Cancel);
        var startedAt = (await saga.DescribeAsync(Cancel)).StartedAt;

        Assert.Equal(code, (await StartAsync(id, startedAt.AddSeconds(triedAfterSeconds)))?.Reason);
    }

    [Theory]
    [InlineData("refuse", "", "closed")]
    [InlineData("throw", "remove", "handler-failed")]
    [InlineData("refuse", "expire", "closed")]
    public async Task A_failed_send_is_shown_holds_up_only_its_target_and_outlasts_its_entity(string does, string ends, string code)
    {
        var (from, to, other) = ($"from-{ends}", $"to-{ends}", $"other-{ends}");
        await ExecuteAsync(from, new Dispatch(to, [new("1", does, Pin: "s3cret"), new("2"), new("3")]));
        await ExecuteAsync(from, new Dispatch(other, [new("x")], ends));
        await Host.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(ends == "", await Entities.DescribeAsync("post", from, Cancel) is not null);
        Assert.Equal(["x"], await NotesAsync(other));
        Assert.Empty(await NotesAsync(to));
        var timers = (await HttpNode.SendAsync(Host, HttpMethod.Get, $"/v1/entities/post/{from}/timers", json: null)).Body!["items"]!;
        Assert.Equal(($"entity/post/{to}", code), ($"{timers[0]!["target"]}", $"{timers[0]!["failure"]!["code"]}"));
        Assert.DoesNotContain("s3cret", timers.ToJsonString(), StringComparison.Ordinal);
        var (_, overview) = await HttpNode.SendAsync(Host, HttpMethod.Get, "/v1/overview", json: null);
        Assert.Contains(overview!["timerProblems"]!.AsArray(), problem => $"{problem!["id"]} {problem["code"]}" == $"{from} {code}");
        var failed = new ListEntities { Type = "post", Prefix = from, Tag = "actors:timer-failed" };
        var sender = Assert.Single((await Entities.ListAsync(failed, Cancel)).Items, entity => entity.Id == from);
        Assert.Equal(code, sender.Timers[0].Failure?.Code);

        await ActAsync(from, $"{timers[1]!["name"]}", TimerVerb.Cancel);
        await ExecuteAsync(to, new Repair());
        await Host.AdvanceAsync(TimeSpan.FromMinutes(10));
        await SettleAsync();
        Assert.Equal(["1", "3"], await NotesAsync(to));
        Assert.Empty(await TimersAsync(from));
    }

    [Theory]
    [InlineData("saga", ActorsErrorCode.UnknownSagaDefinition, "'ghost'")]
    [InlineData("input", ActorsErrorCode.InvalidRequest, "rooms")]
    [InlineData("entity", ActorsErrorCode.UnknownEntityType, "'alarm'")]
    [InlineData("token", ActorsErrorCode.UnknownEntityType, "cannot send")]
    [InlineData("id", ActorsErrorCode.InvalidKey, "Invalid id")]
    [InlineData("null", ActorsErrorCode.InvalidKey, "Invalid id")]
    [InlineData("unchanged", ActorsErrorCode.HandlerFailed, "without a change")]
    [InlineData("refused", ActorsErrorCode.HandlerFailed, "cannot send or start")]
    [InlineData("reply", ActorsErrorCode.HandlerFailed, "has no reply")]
    public async Task A_send_that_could_never_arrive_refuses_its_command(string how, ActorsErrorCode code, string detail)
    {
        var refused = await Assert.ThrowsAnyAsync<ActorsException>(() => ExecuteAsync($"bad-{how}", new Missend(how)));

        Assert.Equal(code, refused.Code);
        Assert.Contains(detail, refused.Message, StringComparison.Ordinal);
        Assert.Null(await Entities.ListTimersAsync("post", $"bad-{how}", Cancel));
        Assert.Empty(await NotesAsync(how));
    }

    [Fact]
    public async Task A_loop_stops_and_a_retry_begins_a_new_chain()
    {
        await ExecuteAsync("ping", new Bounce("pong", 1));
        await SettleAsync();
        var failed = Assert.Single(await TimersAsync("pong"));
        Assert.Equal(("send-loop", 8), (failed.Failure?.Code, await BouncesAsync("ping")));

        await ActAsync("pong", failed.Name, TimerVerb.Retry);
        await SettleAsync();

        Assert.Equal((16, 15), (await BouncesAsync("ping"), await BouncesAsync("pong")));
        await ActAsync("ping", Assert.Single(await TimersAsync("ping")).Name, TimerVerb.Cancel);
    }

    [Fact]
    public async Task A_loop_through_sagas_stops()
    {
        await ExecuteAsync("circle", new Letter("again"));
        await SettleAsync();

        var last = await Host.Client.Sagas.Get<Courier>("circle-16").DescribeAsync(Cancel);
        Assert.Equal(("send-loop", 16), (last.Error?.Code, await BouncesAsync("circle")));
    }

    [Fact]
    public async Task The_items_of_a_saga_count_towards_the_width_of_a_loop()
    {
        await ExecuteAsync("fan", new Letter("fan-out"));
        await SettleAsync();

        var first = await Host.Client.Sagas.Get<Circular>("fan-1").DescribeAsync(Cancel);
        Assert.Equal(("send-loop", 1), (first.Error?.Code, await BouncesAsync("fan")));
    }

    [Fact]
    public void A_chain_that_never_returns_to_a_command_can_be_wide()
    {
        var billing = CausalChain.None.OfSend(1000, "entity/invoice", "issue").OfSend(2, "saga/collect", "start");

        Assert.Null(billing.OfSend(2, "entity/invoice", "settle").ValidateSend());
        Assert.Equal(ActorsErrorCode.SendLoop, billing.OfSend(1, "entity/invoice", "issue").ValidateSend()?.Code);
    }

    [Fact]
    public async Task A_start_of_a_saga_that_was_purged_fails_visibly()
    {
        await ExecuteAsync("agency", new Hire("erased", "erased", "1"));
        await SettleAsync();
        await Host.Client.Sagas.Get<Courier>("erased").PurgeAsync(cancellationToken: Cancel);

        await ExecuteAsync("agency", new Hire("erased", "erased", "2"));
        await SettleAsync();

        Assert.Equal("purged", Assert.Single(await TimersAsync("agency")).Failure?.Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_send_from_before_the_purge_of_its_target_ends_with_an_event_and_a_later_one_arrives(bool isCreatedAgain)
    {
        var (from, to) = ($"stale-{isCreatedAgain}", $"purged-{isCreatedAgain}");
        await ExecuteAsync(from, new Dispatch(to, [new("1", "refuse"), new("2")]));
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await Entities.PurgeAsync("post", to, null, Cancel);
        if (isCreatedAgain) await ExecuteAsync(to, new Dispatch(to, [], "remove"));
        if (isCreatedAgain) await ExecuteAsync(to, new Repair());
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));

        await ExecuteAsync(from, new Dispatch(to, [new("3")]));
        await SettleAsync();

        Assert.Equal(["3"], await NotesAsync(to));
        Assert.Equal(2, (await EventsAsync(from)).Count(read => read.Data.Contains("target-purged", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_chain_that_widens_too_much_stops()
    {
        await ExecuteAsync("wide", new Bounce("wider", 32));
        await SettleAsync();

        var sends = await TimersAsync("wide");
        Assert.Equal((32, "send-loop", 0), (sends.Count, sends[0].Failure?.Code, await BouncesAsync("wider")));
    }

    [Fact]
    public async Task A_timer_can_send_and_the_event_of_the_target_names_the_sender_and_counts_the_hop()
    {
        await ExecuteAsync("later", new DispatchLater(new Dispatch("waiting", [new("1")])));

        await Host.AdvanceAsync(TimeSpan.FromHours(1));
        await SettleAsync();

        var delivered = Assert.Single(await EventsAsync("waiting"));
        Assert.Equal(("entity/post/later", 1), (delivered.By, delivered.Hops));
    }

    [Fact]
    public async Task A_jump_of_the_test_clock_does_not_make_a_send_under_way_too_old()
    {
        Host.LoseChange("slow");
        await ExecuteAsync("hasty", new Dispatch("slow", [new("1")]));

        await Host.AdvanceAsync(TimeSpan.FromDays(31));

        Assert.Equal(["1"], await NotesAsync("slow"));
    }

    [Fact]
    public async Task A_command_without_a_reply_works_over_HTTP_and_in_a_batch()
    {
        var (status, body) = await HttpNode.SendAsync(Host, HttpMethod.Post, "/v1/entities/post/plain/commands/letter", """{"note":"1"}""");
        var outcomes = await Entities.ExecuteManyAsync([BatchCommand.For("plain", new Letter("2"))], cancellationToken: Cancel);
        var executed = await Entities.Get<Post>("plain").ExecuteVersionedAsync(new Letter("3", "ignore"), cancellationToken: Cancel);
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => ExecuteAsync("plain", new Letter("4", "refuse")));

        Assert.Equal((200, "{}", "closed"), (status, body?.ToJsonString(), refused.Reason));
        Assert.Equal(outcomes[0].Value.Version, executed.Version);
        Assert.Equal(["1", "2"], await NotesAsync("plain"));
    }

    [Fact]
    public async Task A_list_leaves_out_an_entity_that_has_expired_and_is_not_swept_yet()
    {
        var (store, key) = (Host.Services.GetRequiredService<RecordStore>(), RecordKey.Create("entity/post", "unswept"));
        var state = new EntityState { State = EntityValue.Parse("{}"), ExpiresAt = DateTimeOffset.UnixEpoch };
        await store.CommitAsync(new RecordWrite
        {
            Key = key,
            Action = WriteAction.Insert,
            ExpectedVersion = (await store.ReadAsync(key, Cancel)).Floor,
            State = EntityState.Type.Write(state),
            Status = EntityState.Present,
        });

        var request = new ListEntities { Type = "post", Prefix = "unswept" };
        Assert.Equal(1, await Entities.CountAsync(request, Cancel));
        Assert.Empty((await Entities.ListAsync(request, Cancel)).Items);
    }

    [Fact]
    public void The_events_of_handlers_without_a_reply_are_known()
    {
        var events = new EmittedEvents(typeof(Post));
        Assert.Equal((true, false), (events.MayInclude("delivered"), events.MayInclude("invoice-due")));
    }

    [Fact]
    public void A_command_without_a_reply_that_its_entity_does_not_handle_is_reported()
        => Assert.Contains("Implement IHandle<Stray>", Assert.Single(UnhandledCommands.Explain([typeof(Deaf)])), StringComparison.Ordinal);

    private Task ExecuteAsync(string id, ICommand<Post> command) => Entities.Get<Post>(id).ExecuteAsync(command, cancellationToken: Cancel);

    /// <summary>Makes one attempt of a send.</summary>
    private Task<Refusal?> StartAsync(string saga, DateTimeOffset triedSince)
    {
        var send = new StoredSend
        {
            Name = "send-1-1",
            Kind = "saga/courier",
            Key = saga,
            Command = "start",
            Body = ActorsJson.Write(new Errand(saga, "1")),
            Chain = default,
            DueAt = triedSince,
            TriedSince = triedSince,
        };
        return Host.Services.GetRequiredService<ISendTargets>().SendAsync(RecordKey.Create("entity/post", "sender"), send, Cancel);
    }

    private Task ActAsync(string id, string name, TimerVerb verb)
        => Entities.ActOnTimerAsync("post", id, new ActOnTimer(name, verb), Cancel);

    private Task SettleAsync() => Host.SettleAsync(cancellationToken: Cancel);

    private async Task<IReadOnlyList<TimerDescription>> TimersAsync(string id) => await Entities.ListTimersAsync("post", id, Cancel) ?? [];

    private async Task<PostState> StateAsync(string id) => (await Entities.Get<Post>(id).DescribeAsync(Cancel))?.State ?? new PostState();

    private async Task<IEnumerable<string>> NotesAsync(string id) => (await StateAsync(id)).Notes;

    private async Task<int> BouncesAsync(string id) => (await StateAsync(id)).Bounces;

    private async Task<IReadOnlyList<FeedEvent>> EventsAsync(string id)
        => (await Host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = id, Limit = 1000 }, Cancel)).Events;

    public sealed class Node : SharedHost
    {
        protected override async Task<ActorsTestHost> StartAsync()
            => SchemaHandler.Watch(await ActorsTestHost.StartAsync(
                actors => actors.AddEntity<Post>().AddSaga<Courier>().AddSaga<Circular>()));
    }

    private sealed class Deaf : Entity<PostState>;

    private sealed record Stray : ICommand<Deaf>;
}

using System.Text.Json;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Feed;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Entities;

public sealed class EntityCommandTests(EntityHost host) : IClassFixture<EntityHost>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_typed_command_gets_its_typed_reply()
    {
        var stock = host.Client.Entities.Get<Stock>("typed");
        Assert.Equal(new StockLevel(5, 0, 0), await stock.ExecuteAsync(new Restock(5), cancellationToken: Cancel));
        Assert.Equal(new StockLevel(3, 2, 0), await stock.ExecuteAsync(new Reserve("o-1", 2), cancellationToken: Cancel));
        var entity = await host.Client.Entities.DescribeAsync("stock", "typed", Cancel);
        Assert.Equal("""{"available":3,"reserved":2,"sold":0,"reservations":{"o-1":2}}""", entity!.State);
    }

    [Fact]
    public async Task An_entity_is_read_with_its_typed_state()
    {
        var stock = host.Client.Entities.Get<Stock>("read");
        Assert.Null(await stock.DescribeAsync(Cancel));
        await stock.ExecuteAsync(new Restock(5), cancellationToken: Cancel);
        await stock.ExecuteAsync(new Reserve("o-1", 2), cancellationToken: Cancel);

        var read = await stock.DescribeAsync(Cancel);
        Assert.Equal(("read", 2, 3, 2), (read!.Id, read.Version, read.State.Available, read.State.Reservations["o-1"]));
        var listed = Assert.Single((await host.Client.Entities.ListAsync(new ListEntities { Type = "stock", Prefix = "read" }, Cancel)).Items);
        Assert.Equal(3, listed.As<StockState>().State.Available);
    }

    [Fact]
    public void A_stored_state_that_no_longer_fits_says_which_member()
    {
        const string Expected = "The stored value at '$.available' does not match StockState. Members that are stored must keep their type";
        var entity = new EntityDescription
        {
            Type = "stock",
            Id = "old",
            Version = 1,
            State = """{"available":"many"}""",
            Tags = [],
            UpdatedAt = default,
            ExpiresAt = null,
        };
        Assert.StartsWith(Expected, Assert.Throws<JsonException>(() => entity.As<StockState>()).Message, StringComparison.Ordinal);
        Assert.StartsWith(Expected, Assert.Throws<JsonException>(() => EntityValue.Parse(entity.State).As<StockState>()).Message, StringComparison.Ordinal);
    }

    /// <summary>A web API of a user gets such a command if its caller leaves out a member.</summary>
    [Fact]
    public async Task A_command_with_a_forbidden_null_is_refused_and_the_member_is_named()
    {
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(
            () => host.Client.Entities.Get<Stock>("typed").ExecuteAsync(new Reserve(null!, 2), cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.InvalidCommand, refused.Code);
        Assert.Contains("$.order", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_comes_as_an_exception_with_the_entitys_own_code()
    {
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(
            () => host.Client.Entities.Get<Stock>("refused").ExecuteAsync(new Reserve("o-1", 2), cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.CommandRefused, refused.Code);
        Assert.Equal("out-of-stock", refused.Reason);
        Assert.Null(await host.Client.Entities.Get<Stock>("refused").DescribeAsync(Cancel));
    }

    [Fact]
    public async Task A_request_id_is_carried_out_once_and_answers_the_same_again()
    {
        var first = Done(await host.SendAsync("counter", "once", "add", """{"amount":2}""", "r-1"));
        await host.SendAsync("counter", "once", "add", """{"amount":5}""", "r-2");
        var again = Done(await host.SendAsync("counter", "once", "add", """{"amount":2}""", "r-1"));
        Assert.Equal(first with { Replayed = true }, again);
        Assert.Equal("""{"value":7}""", Done(await host.SendAsync("counter", "once", "get", "{}")).Body);
    }

    [Fact]
    public async Task A_request_id_with_another_body_is_refused()
    {
        await host.SendAsync("counter", "reused", "add", """{"amount":2}""", "r-1");
        Assert.Equal(ActorsErrorCode.RequestIdReused, Refused(await host.SendAsync("counter", "reused", "add", """{"amount":3}""", "r-1")).Code);
    }

    [Fact]
    public async Task A_repeat_may_be_written_in_another_way()
    {
        var first = Done(await host.SendAsync("payment", "rewritten", "charge", """{"amount":9.50,"card":"4242"}""", "r-1"));
        Assert.Equal(first with { Replayed = true }, Done(await host.SendAsync("payment", "rewritten", "charge", """{ "card": "4242", "amount": 9.5 }""", "r-1")));
    }

    [Fact]
    [SagaScenario(19)]
    public async Task A_caller_whose_ids_name_what_he_does_may_send_another_body()
    {
        var call = new CommandCall { Command = "add", Body = """{"amount":2}""", RequestId = "r-1", IgnoresBody = true };
        var first = Done(await host.Grain("counter", "own-ids").ExecuteAsync(call, Cancel));
        Assert.Equal(first with { Replayed = true }, Done(await host.Grain("counter", "own-ids").ExecuteAsync(call with { Body = """{"amount":3}""" }, Cancel)));
    }

    [Fact]
    public async Task A_recorded_refusal_leaves_its_mark_and_answers_the_same_again()
    {
        const string Body = """{"amount":5,"card":"4000000000000002"}""";
        var first = Refused(await host.SendAsync("payment", "declined", "charge", Body, "r-1"));
        Assert.Equal("card-declined", first.Reason);
        var payment = await host.Client.Entities.DescribeAsync("payment", "declined", Cancel);
        Assert.Equal("""{"status":"declined","amount":5,"refundReason":null}""", payment!.State);
        await host.SendAsync("payment", "declined", "charge", """{"amount":5,"card":"4242"}""", "r-2");
        Assert.Equal("card-declined", Refused(await host.SendAsync("payment", "declined", "charge", Body, "r-1")).Reason);
        Assert.Equal("""{"status":"charged","amount":5,"refundReason":null}""", (await host.Client.Entities.DescribeAsync("payment", "declined", Cancel))!.State);
    }

    [Fact]
    public async Task A_lost_acknowledgement_is_repeated_and_applied_once()
    {
        var counter = host.Client.Entities.Get<Counter>("lost-ack");
        await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        var faults = 0;
        host.Database.OnCommit = writes => writes.Any(write => write.Key.Key == "lost-ack") && Interlocked.Increment(ref faults) == 1
            ? CommitFault.ThrowAfter
            : CommitFault.None;
        var executed = await counter.ExecuteVersionedAsync(new Counter.Add(1), cancellationToken: Cancel);
        host.Database.OnCommit = _ => CommitFault.None;
        Assert.True(executed.Replayed);
        Assert.Equal(2, (await counter.ExecuteAsync(new Counter.Get(), cancellationToken: Cancel)).Value);
        Assert.True(faults >= 1);
    }

    [Fact]
    public async Task Without_a_request_id_an_unknown_outcome_is_told_and_not_repeated()
    {
        var counter = host.Client.Entities.Get<Counter>("told");
        host.Database.OnCommit = writes => writes.Any(write => write.Key.Key == "told") ? CommitFault.ThrowAfter : CommitFault.None;
        var unknown = await Assert.ThrowsAsync<ActorsException>(
            () => counter.ExecuteAsync(new Counter.Add(1), new ExecuteOptions { AtMostOnce = true }, Cancel));
        host.Database.OnCommit = _ => CommitFault.None;
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, unknown.Code);
        Assert.Equal(1, (await counter.ExecuteAsync(new Counter.Get(), cancellationToken: Cancel)).Value);
    }

    [Fact]
    public async Task Five_hundred_callers_of_one_counter_share_commits()
    {
        const int Callers = 512;
        const int Rounds = 4;
        var commits = 0;
        host.Database.OnCommit = writes =>
        {
            if (!writes.Any(write => write.Key.Key == "hot")) return CommitFault.None;
            Interlocked.Increment(ref commits);
            return CommitFault.Delay;
        };
        var counter = host.Client.Entities.Get<Counter>("hot");
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
        {
            for (var i = 0; i < Rounds; i++) await counter.ExecuteAsync(new Counter.Add(1), new ExecuteOptions { AtMostOnce = true }, Cancel);
        }));
        host.Database.OnCommit = _ => CommitFault.None;
        Assert.Equal(Callers * Rounds, (await counter.ExecuteAsync(new Counter.Get(), cancellationToken: Cancel)).Value);
        Assert.InRange(commits, 1, Callers * Rounds / 50);
    }

    [Fact]
    public async Task Two_writers_with_the_same_version_do_not_both_win()
    {
        var counter = host.Client.Entities.Get<Counter>("cas");
        var version = (await counter.ExecuteVersionedAsync(new Counter.Add(1), cancellationToken: Cancel)).Version;
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            try
            {
                await counter.ExecuteAsync(new Counter.Add(1), new ExecuteOptions { IfVersion = version }, Cancel);
                return true;
            }
            catch (EntityRefusedException refused) when (refused.Code == ActorsErrorCode.PreconditionFailed)
            {
                return false;
            }
        }));
        Assert.Single(outcomes, won => won);
    }

    [Fact]
    public async Task A_state_that_cannot_be_written_fails_its_own_command_only()
    {
        host.Database.OnCommit = writes => writes.Any(write => write.Key.Key == "unwritable") ? CommitFault.Delay : CommitFault.None;
        string[] raises = ["1", "1e308", "1e308", "1"];
        var replies = raises.Select(by => host.SendAsync("gauge", "unwritable", "raise", $$"""{"by":{{by}}}""")).ToList();
        await Task.WhenAll(replies).ContinueWith(_ => { }, Cancel, TaskContinuationOptions.None, TaskScheduler.Default);
        host.Database.OnCommit = _ => CommitFault.None;

        // Whichever of the two large ones comes second has no sum.
        var faulted = Assert.Single(Enumerable.Range(0, raises.Length), i => replies[i].IsFaulted);
        Assert.Contains(faulted, new[] { 1, 2 });
        Assert.Equal("""{"level":1E+308,"raises":3}""", (await host.Client.Entities.DescribeAsync("gauge", "unwritable", Cancel))!.State);
    }

    [Fact]
    public async Task A_number_beyond_its_type_is_refused()
        => Assert.Equal(ActorsErrorCode.InvalidCommand, Refused(await host.SendAsync("gauge", "huge", "raise", """{"by":1e400}""")).Code);

    [Fact]
    public async Task What_expires_is_gone_from_reads_and_lists_and_is_told_in_the_feed()
    {
        var now = await host.Client.Events.ReadAsync(new ReadFeed { Kind = "entity/document" }, Cancel);
        await host.SendAsync("document", "ttl-1", "put", """{"value":{"a":1},"ttlSeconds":1,"tags":["short"]}""");
        var list = new ListEntities { Type = "document", Tag = "short" };
        await host.SendAsync("document", "lasting", "put", """{"value":{"a":1},"ttlSeconds":3600,"tags":["long"]}""");
        Assert.Equal(1, await host.Client.Entities.CountAsync(list with { Tag = "long" }, Cancel));
        var feed = now.Next;
        var types = new List<string>();
        await Eventually.StepAsync(() => types.Contains("expired"), async () =>
        {
            var batch = await host.Client.Events.ReadAsync(
                new ReadFeed { After = feed, Kind = "entity/document", Prefix = "ttl-1", Wait = TimeSpan.FromSeconds(5) }, Cancel);
            types.AddRange(batch.Events.Select(read => read.Type));
            feed = batch.Next;
        });

        Assert.Equal(["put", "expired"], types);
        Assert.Null(await host.Client.Entities.DescribeAsync("document", "ttl-1", Cancel));
        Assert.Equal(0, await host.Client.Entities.CountAsync(list, Cancel));
    }

    private static CommandReply.Done Done(CommandReply reply) => Assert.IsType<CommandReply.Done>(reply);

    private static Refusal Refused(CommandReply reply) => Assert.IsType<CommandReply.Refused>(reply).Refusal;
}

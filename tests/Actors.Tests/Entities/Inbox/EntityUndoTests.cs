using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Entities.Inbox;

public sealed class EntityUndoTests(EntityHost host) : IClassFixture<EntityHost>
{
    private const string Charge = """{"amount":5,"card":"4242"}""";
    private const string Refund = """{"reason":"test"}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_undo_after_its_do_is_carried_out_and_a_repeat_gets_its_reply()
    {
        await host.SendAsync("payment", "u-1", "charge", Charge, "do");
        var undone = Done(await host.SendAsync("payment", "u-1", "refund", Refund, "undo", "do"));
        Assert.Equal("""{"status":"refunded","amount":5}""", undone.Body);
        Assert.Equal(undone with { Replayed = true }, Done(await host.SendAsync("payment", "u-1", "refund", Refund, "undo", "do")));
    }

    [Fact]
    [SagaScenario(18)]
    public async Task An_undo_that_overtakes_its_do_undoes_nothing_and_bars_the_do()
    {
        var undone = Done(await host.SendAsync("payment", "u-2", "refund", Refund, "undo", "do"));
        Assert.Equal("null", undone.Body);
        Assert.Equal(ActorsErrorCode.AlreadyUndone, Refused(await host.SendAsync("payment", "u-2", "charge", Charge, "do")).Code);
        Assert.Equal(ActorsErrorCode.AlreadyUndone, Refused(await host.SendAsync("payment", "u-2", "charge", """{"amount":6,"card":"4242"}""", "do")).Code);
        Assert.Equal(undone with { Replayed = true }, Done(await host.SendAsync("payment", "u-2", "refund", Refund, "undo", "do")));
        Assert.Equal("null", Done(await host.SendAsync("payment", "u-2", "refund", Refund, "undo-2", "do")).Body);
    }

    [Fact]
    public async Task What_only_bars_a_request_is_no_entity_to_anyone()
    {
        await host.SendAsync("payment", "u-3", "refund", Refund, "undo", "do");
        Assert.Null(await host.Client.Entities.DescribeAsync("payment", "u-3", Cancel));
        var list = new ListEntities { Type = "payment", Prefix = "u-3" };
        Assert.Empty((await host.Client.Entities.ListAsync(list, Cancel)).Items);
        Assert.Equal(0, await host.Client.Entities.CountAsync(list, Cancel));
        var created = await host.Client.Entities.Get<Payment>("u-3").ExecuteAsync(new Charge(5, "4242"), new ExecuteOptions { IfVersion = 0 }, Cancel);
        Assert.Equal(PaymentStatus.Charged, created.Status);
    }

    [Fact]
    public async Task An_undo_of_an_existing_entity_that_overtakes_its_do_leaves_the_state_alone()
    {
        await host.SendAsync("stock", "u-4", "restock", """{"quantity":5}""");
        Assert.Equal("null", Done(await host.SendAsync("stock", "u-4", "release", """{"orderId":"o"}""", "undo", "do")).Body);
        Assert.Equal(ActorsErrorCode.AlreadyUndone, Refused(await host.SendAsync("stock", "u-4", "reserve", """{"orderId":"o","quantity":2}""", "do")).Code);
        Assert.Equal(new StockLevel(6, 0, 0), await host.Client.Entities.Get<Stock>("u-4").ExecuteAsync(new Restock(1), cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_request_that_was_refused_has_nothing_to_undo_and_stays_refused()
    {
        Assert.Equal("out-of-stock", Refused(await host.SendAsync("stock", "u-5", "reserve", """{"orderId":"o","quantity":2}""", "do")).Reason);
        Assert.Equal("null", Done(await host.SendAsync("stock", "u-5", "release", """{"orderId":"o"}""", "undo", "do")).Body);
        await host.SendAsync("stock", "u-5", "restock", """{"quantity":5}""");
        Assert.Equal("out-of-stock", Refused(await host.SendAsync("stock", "u-5", "reserve", """{"orderId":"o","quantity":2}""", "do")).Reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_that_found_nothing_to_change_has_nothing_to_undo_and_never_changes_anything(bool fenced)
    {
        var id = $"u-11-{fenced}";
        const string Order = """{"orderId":"o","quantity":2}""";
        var reserve = new CommandCall { Command = "reserve", Body = Order, RequestId = "do", Fence = fenced ? new Fence("lock", 7) : null };
        await host.SendAsync("stock", id, "restock", """{"quantity":5}""");
        var both = await Task.WhenAll(host.SendAsync("stock", id, "reserve", Order, "first"), host.SendAsync("stock", id, "reserve", Order, "first"));
        Assert.All(both, reply => Assert.False(Done(reply).Unchanged));
        Assert.False(Done(await host.SendAsync("stock", id, "reserve", Order, "first")).Unchanged);
        Assert.True(Done(await host.Grain("stock", id).ExecuteAsync(reserve, Cancel)).Unchanged);

        Assert.Equal("null", Done(await host.SendAsync("stock", id, "release", """{"orderId":"o"}""", "undo", "do")).Body);
        Assert.Equal(new StockLevel(4, 2, 0), await host.Client.Entities.Get<Stock>(id).ExecuteAsync(new Restock(1), cancellationToken: Cancel));
        await host.SendAsync("stock", id, "release", """{"orderId":"o"}""");
        await host.Grain("stock", id).ExecuteAsync(reserve, Cancel);
        Assert.Equal(new StockLevel(7, 0, 0), await host.Client.Entities.Get<Stock>(id).ExecuteAsync(new Restock(1), cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_request_whose_refusal_is_retried_is_barred_by_its_undo()
    {
        var reserve = new CommandCall { Command = "reserve", Body = """{"orderId":"o","quantity":2}""", RequestId = "do", RetriedCodes = ["out-of-stock"] };
        Assert.Equal("out-of-stock", Refused(await host.Grain("stock", "u-10").ExecuteAsync(reserve, Cancel)).Reason);
        Assert.Equal("null", Done(await host.SendAsync("stock", "u-10", "release", """{"orderId":"o"}""", "undo", "do")).Body);
        await host.SendAsync("stock", "u-10", "restock", """{"quantity":5}""");
        Assert.Equal(ActorsErrorCode.AlreadyUndone, Refused(await host.Grain("stock", "u-10").ExecuteAsync(reserve, Cancel)).Code);
    }

    [Fact]
    public async Task Whatever_the_order_of_do_and_undo_nothing_is_left_reserved()
    {
        await host.SendAsync("stock", "u-6", "restock", """{"quantity":1000}""");
        host.Database.OnCommit = writes => writes.Any(write => write.Key.Key == "u-6") ? CommitFault.Delay : CommitFault.None;
        host.Database.Delay = TimeSpan.FromMilliseconds(2);
        var replies = await Task.WhenAll(Enumerable.Range(0, 200).Select(async i =>
        {
            var reserve = $$"""{"orderId":"o-{{i}}","quantity":2}""";
            var release = $$"""{"orderId":"o-{{i}}"}""";
            var first = i % 2 == 0 ? host.SendAsync("stock", "u-6", "reserve", reserve, $"do-{i}") : host.SendAsync("stock", "u-6", "release", release, $"undo-{i}", $"do-{i}");
            if (i % 3 == 0) await Task.Yield();
            var second = i % 2 == 1 ? host.SendAsync("stock", "u-6", "reserve", reserve, $"do-{i}") : host.SendAsync("stock", "u-6", "release", release, $"undo-{i}", $"do-{i}");
            await Task.WhenAll(first, second);
            return (Do: i % 2 == 0 ? await first : await second, Undo: i % 2 == 0 ? await second : await first);
        }));
        host.Database.OnCommit = _ => CommitFault.None;
        Assert.All(replies, pair => Assert.IsType<CommandReply.Done>(pair.Undo));
        Assert.All(replies, pair => Assert.True(pair.Do is CommandReply.Done or CommandReply.Refused { Refusal.Code: ActorsErrorCode.AlreadyUndone }));
        Assert.All(replies, pair => Assert.Equal(pair.Do is CommandReply.Refused, Done(pair.Undo).Body == "null"));
        var level = await host.Client.Entities.Get<Stock>("u-6").ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        Assert.Equal(new StockLevel(1001, 0, 0), level);
    }

    [Fact]
    public async Task A_do_that_another_activation_commits_between_the_look_and_the_bar_is_undone_after_all()
    {
        var key = RecordKey.Create("entity/payment", "u-7");
        host.Database.OnCommit = writes =>
        {
            if (!writes.Any(write => write.Key == key)) return CommitFault.None;
            host.Database.OnCommit = _ => CommitFault.None;

            // What another activation would write for the do, just before the bar arrives.
            var reply = EntityReceipts.Write(new CommandReply.Done("""{"status":"charged","amount":5}""", 1, Replayed: false));
            _ = host.Memory.CommitAsync(
            [
                new RecordWrite
                {
                    Key = key,
                    Action = WriteAction.Insert,
                    ExpectedVersion = writes.Single(write => write.Key == key).ExpectedVersion,
                    State = """{"state":{"status":"charged","amount":5},"createdAt":"2026-01-01T00:00:00Z","updatedAt":"2026-01-01T00:00:00Z"}""",
                    Status = EntityState.Present,
                    Receipts = [new NewReceipt("do", RequestIdentity.HashOf("charge", Charge), reply, TimeSpan.FromHours(1))],
                },
            ]);
            return CommitFault.None;
        };

        var fenced = await Assert.ThrowsAsync<RecordFaultException>(() => host.SendAsync("payment", "u-7", "refund", Refund, "undo", "do"));
        Assert.Equal(ActorsErrorCode.Fenced, fenced.Code);
        Assert.Equal("""{"status":"refunded","amount":5}""", Done(await host.SendAsync("payment", "u-7", "refund", Refund, "undo", "do")).Body);
    }

    [Fact]
    public async Task A_do_that_comes_while_its_undo_looks_for_the_receipt_waits_and_is_barred()
    {
        var looking = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Database.OnReceiptRead = key =>
        {
            if (key.Key != "u-9" || found.Task.IsCompleted) return Task.CompletedTask;
            looking.TrySetResult();
            return found.Task;
        };
        var undo = host.SendAsync("payment", "u-9", "refund", Refund, "undo", "do");
        await looking.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        var late = host.SendAsync("payment", "u-9", "charge", Charge, "do");

        // Once the grain has answered this call it has, as a rule, met the late do; if it has not, the test proves less, not wrong.
        await host.SendAsync("payment", "u-9", "charge", """{"amount":-1,"card":"4242"}""");
        found.SetResult();
        Assert.Equal("null", Done(await undo).Body);
        Assert.Equal(ActorsErrorCode.AlreadyUndone, Refused(await late).Code);
        host.Database.OnReceiptRead = _ => Task.CompletedTask;
    }

    [Theory]
    [InlineData(null, "do")]
    [InlineData("same", "same")]
    public async Task An_undo_needs_a_request_id_of_its_own(string? requestId, string undoes)
        => Assert.Equal(ActorsErrorCode.InvalidRequest, Refused(await host.SendAsync("payment", "u-8", "refund", Refund, requestId, undoes)).Code);

    private static CommandReply.Done Done(CommandReply reply) => Assert.IsType<CommandReply.Done>(reply);

    private static Refusal Refused(CommandReply reply) => Assert.IsType<CommandReply.Refused>(reply).Refusal;
}

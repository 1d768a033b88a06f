using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Records;
using Actors.Storage;
using Actors.Testing.Storage;
using Actors.Tests.Records;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Inbox;

/// <summary>The inbox says whether a call has decided its reply, or is a repeat.</summary>
public sealed class CommandCommitTests : IAsyncDisposable
{
    private static readonly EntityType Type = EntityTypeReader.Read(typeof(Counter), new EntityOptions(), [])!;
    private static readonly CommandCall Add = new() { Command = "add", Body = """{"amount":2}""", RequestId = "r" };
    private static readonly CommandCall Get = new() { Command = "get", Body = "{}", RequestId = "r" };

    private readonly CellBench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public Task A_call_whose_write_meets_its_receipt_is_a_repeat() => InTurnsAsync(async commits =>
    {
        var first = await CommitAsync(commits, Add);
        var second = await CommitAsync(commits, Add);

        Assert.Equal((ReplyOrigin.Written, ReplyOrigin.Repeat), (first.Origin, second.Origin));
        Assert.Equal((CommandReply.Done)first.Reply with { Replayed = true }, second.Reply);
    });

    [Fact]
    public Task A_call_that_shares_the_reply_of_a_copy_is_a_repeat() => InTurnsAsync(async commits =>
    {
        _bench.Fault(_ => CommitFault.Busy);
        var copies = Task.WhenAll(CommitAsync(commits, Add), CommitAsync(commits, Add));
        _bench.Fault(_ => CommitFault.None);
        var results = await copies;

        Assert.Equal((ReplyOrigin.Written, ReplyOrigin.Repeat), (results[0].Origin, results[1].Origin));
        Assert.False(Assert.IsType<CommandReply.Done>(results[1].Reply).Replayed);
    });

    [Fact]
    public Task A_call_without_a_write_is_a_repeat_only_if_it_has_a_receipt() => InTurnsAsync(async commits =>
    {
        var withoutReceipt = await CommitAsync(commits, Get);
        await CommitAsync(commits, Get with { KeepsReply = true });
        var withReceipt = await CommitAsync(commits, Get);

        Assert.Equal((ReplyOrigin.Unwritten, ReplyOrigin.Repeat), (withoutReceipt.Origin, withReceipt.Origin));
    });

    private static Task<InboxReply> CommitAsync(CommandCommits commits, CommandCall call)
    {
        var request = new EntityRequest { Id = "c", Command = Type.Read(call.Command, call.Body, out _)!, Lifetime = Type.Lifetime };
        return commits.CommitAsync(call, (image, now) => EntityMachine.Execute(image, request, now));
    }

    /// <summary>Runs a test one turn at a time, as a grain does.</summary>
    private async Task InTurnsAsync(Func<CommandCommits, Task> test)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await _bench.StartAsync();
        var store = new StoreRecords(_bench.Store);
        var key = RecordKey.Create("entity/counter", "c");
        var cell = new RecordCell<EntityState>(key, store, EntityState.Type, TimeProvider.System, deactivate: _ => { });
        var turns = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        await Task.Factory.StartNew(RunAsync, cancellationToken, TaskCreationOptions.None, turns).Unwrap()
            .WaitAsync(Eventually.DefaultTimeout, cancellationToken);

        async Task RunAsync()
        {
            await cell.LoadAsync(cancellationToken);
            await test(new CommandCommits(cell, Type, TimeSpan.FromHours(1)));
        }
    }
}

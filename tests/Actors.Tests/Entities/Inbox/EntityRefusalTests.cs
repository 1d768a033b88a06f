using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;
using Shop;

namespace Actors.Tests.Entities.Inbox;

/// <summary>What was refused for good is never carried out, whoever still has an attempt of it under way.</summary>
public sealed class EntityRefusalTests(EntityHost host) : IClassFixture<EntityHost>
{
    private const string Reserve = """{"orderId":"o","quantity":50}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<string, CommandCall> FinalRefusals => new()
    {
        { "the entity's own rules", new CommandCall { Command = "reserve", Body = Reserve } },
        { "a version", new CommandCall { Command = "restock", Body = """{"quantity":1}""", IfVersion = 77 } },
        { "a fence", new CommandCall { Command = "restock", Body = """{"quantity":1}""", Fence = new Fence("lock", 1) } },
        { "a command of the next build", new CommandCall { Command = "recount", Body = "{}" } },
        { "a member of the next build", new CommandCall { Command = "restock", Body = """{"quantity":1,"from":"depot"}""" } },
        { "the size of the state", new CommandCall { Command = "reserve", Body = $$"""{"orderId":"{{new string('o', 1024 * 1024)}}","quantity":1}""" } },
    };

    [Theory]
    [MemberData(nameof(FinalRefusals))]
    public async Task A_request_that_was_refused_is_not_carried_out_by_an_activation_that_still_had_it(string why, CommandCall call)
    {
        var id = $"late-{why.Replace(' ', '-')}";
        await host.SendAsync("stock", id, "restock", """{"quantity":1}""");
        await host.Grain("stock", id).ExecuteAsync(new CommandCall { Command = "restock", Body = """{"quantity":1}""", Fence = new Fence("lock", 2) }, Cancel);
        var late = await LateAsync(id, WriteAction.Update);

        var refusal = Refused(await host.Grain("stock", id).ExecuteAsync(call with { RequestId = "r-1" }, Cancel));
        Assert.NotEqual(WriteResult.Committed, (await host.Memory.CommitAsync([late]))[0]);

        // The repeat gets the same answer, whatever has become of the entity.
        await host.SendAsync("stock", id, "restock", """{"quantity":100}""");
        var again = Refused(await host.Grain("stock", id).ExecuteAsync(call with { RequestId = "r-1" }, Cancel));
        Assert.Equal((refusal.Code, refusal.Reason), (again.Code, again.Reason));
        Assert.Equal(refusal.Facts, again.Facts);
        Assert.StartsWith(refusal.Detail, again.Detail, StringComparison.Ordinal);
        Assert.Contains("Use a new request id", again.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_to_nothing_that_was_refused_is_not_carried_out_later_either()
    {
        var late = await LateAsync("absent", WriteAction.Insert);
        Assert.Equal("out-of-stock", Refused(await host.SendAsync("stock", "absent", "reserve", Reserve, "r-1")).Reason);
        Assert.NotEqual(WriteResult.Committed, (await host.Memory.CommitAsync([late]))[0]);
        Assert.Null(await host.Client.Entities.DescribeAsync("stock", "absent", Cancel));
    }

    [Fact]
    public async Task A_refusal_leaves_the_version_alone_that_others_decided_on()
    {
        var stock = host.Client.Entities.Get<Stock>("version");
        var version = (await stock.ExecuteVersionedAsync(new Restock(1), cancellationToken: Cancel)).Version;
        await host.SendAsync("stock", "version", "reserve", Reserve, "r-1");
        Assert.Equal(version, (await stock.DescribeAsync(Cancel))!.Version);
        Assert.Equal(2, (await stock.ExecuteAsync(new Restock(1), new ExecuteOptions { IfVersion = version }, Cancel)).Available);
    }

    [Theory]
    [InlineData("out-of-stock")]
    [InlineData(CommandCall.AnyCode)]
    public async Task A_refusal_that_its_caller_retries_under_the_same_id_is_judged_again(string code)
    {
        var id = $"retried-{code.Length}";
        var call = new CommandCall { Command = "reserve", Body = Reserve, RequestId = "r-1", RetriedCodes = [code] };
        Assert.Equal("out-of-stock", Refused(await host.Grain("stock", id).ExecuteAsync(call, Cancel)).Reason);
        await host.SendAsync("stock", id, "restock", """{"quantity":100}""");
        Assert.IsType<CommandReply.Done>(await host.Grain("stock", id).ExecuteAsync(call, Cancel));
    }

    [Fact]
    public async Task A_refusal_that_is_retried_leaves_no_mark_and_is_judged_again()
    {
        var call = new CommandCall
        {
            Command = "reserve",
            Body = Reserve,
            RequestId = "r-1",
            RetriedCodes = ["out-of-stock"],
        };
        var stock = host.Grain("stock", "retried");

        Assert.Equal("out-of-stock", Refused(await stock.ExecuteAsync(call, Cancel)).Reason);
        Assert.Null(await host.Client.Entities.DescribeAsync("stock", "retried", Cancel));
        await host.Client.Entities.ExecuteAsync("stock", "retried", "restock", """{"quantity":50}""", null, Cancel);
        Assert.IsType<CommandReply.Done>(await stock.ExecuteAsync(call, Cancel));
    }

    /// <summary>The commit of another activation that read the row as it is now, has applied the request, and is about to write.</summary>
    private async Task<RecordWrite> LateAsync(string id, WriteAction action)
    {
        var key = RecordKey.Create("entity/stock", id);
        var snapshot = (await host.Memory.ReadAsync([key], Cancel))[0];
        return new RecordWrite
        {
            Key = key,
            Action = action,
            ExpectedVersion = snapshot.Record?.Version ?? snapshot.Floor,
            State = """{"state":{"available":50},"version":9,"createdAt":"2026-01-01T00:00:00Z","updatedAt":"2026-01-01T00:00:00Z"}""",
            Status = EntityState.Present,
            Receipts = [new NewReceipt("r-1", RequestIdentity.HashOf("reserve", Reserve), "{}", TimeSpan.FromHours(1))],
        };
    }

    private static Refusal Refused(CommandReply reply) => Assert.IsType<CommandReply.Refused>(reply).Refusal;
}

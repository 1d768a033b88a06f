using Actors.Leaders;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Fences.FencedNode;

namespace Actors.Tests.Fences;

/// <summary><c>check_fence</c> with the term of a leader.</summary>
[SecondTier]
public sealed class TermFenceTests(SharedPostgres postgres)
{
    private const string Name = "billing";

    [Fact]
    public async Task The_term_of_each_seat_passes_until_it_ends_also_beside_a_lock_of_the_same_name()
    {
        await using var node = await StartAsync(postgres);
        await node.Client.Leaders.SetPolicyAsync(Name, new LeaderPolicy { Seats = 2 }, Cancel);
        var (a, b) = (await LeadAsync(node, "a"), await LeadAsync(node, "b"));
        Assert.Null(await node.RefusalOfAsync(Name, a));
        Assert.Equal("AC001", await node.RefusalOfAsync(Name, b + 1));

        await using var namesake = await node.Client.Locks.AcquireAsync(Name, cancellationToken: Cancel);
        await node.Client.Leaders.ResignAsync(Name, "a", a, Cancel);
        Assert.Equal("AC001", await node.RefusalOfAsync(Name, a));
        Assert.Null(await node.RefusalOfAsync(Name, b));
        Assert.Null(await node.RefusalOfAsync(Name, namesake.FencingToken));
    }

    [Fact]
    public async Task A_number_that_is_both_a_token_and_a_term_is_refused_and_so_is_a_term_from_before_a_restore()
    {
        await using var node = await StartAsync(postgres);
        await using var user = await node.ConnectAsync();
        await ExecuteAsync(user,
            """
            insert into actors.record (kind, key, slot, version, state, status, tags, updated_at) values
            ('lock', 'x', 0, 9, '{"holders":[{"token":5}],"history":[{"fencingToken":4}]}', '', '{}', now()),
            ('role', 'x', 0, 9, '{"leaders":[{"lease":{"token":4}},{"lease":{"token":6}}],"terms":[{"term":5}]}', '', '{}', now())
            """);
        Assert.Equal("AC001", await node.RefusalOfAsync("x", 4));
        Assert.Equal("AC001", await node.RefusalOfAsync("x", 5));
        Assert.Null(await node.RefusalOfAsync("x", 6));

        await ExecuteAsync(user, "insert into actors.meta values ('epoch', '6') on conflict (key) do update set value = '6'");
        Assert.Equal("AC001", await node.RefusalOfAsync("x", 6));
    }

    [Fact]
    public async Task The_next_election_waits_for_a_transaction_that_has_checked_and_a_lock_of_the_same_name_does_not()
    {
        await using var node = await StartAsync(postgres);
        var term = await LeadAsync(node, "a");
        var namesake = await node.Client.Locks.AcquireAsync(Name, cancellationToken: Cancel);
        await using var user = await node.ConnectAsync();
        await ExecuteAsync(user, $"begin; {Check(Name, term)}");

        var ending = node.Client.Leaders.BreakAsync(Name, term, "Test", Cancel);
        await namesake.DisposeAsync();
        await using var next = await node.Client.Locks.AcquireAsync(Name, wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
        Assert.Null(await node.RefusalOfAsync(Name, term));
        Assert.False(ending.IsCompleted);

        await ExecuteAsync(user, "commit");
        await ending.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal("AC001", await node.RefusalOfAsync(Name, term));
    }

    private static async Task<long> LeadAsync(FencedNode node, string candidate)
    {
        var campaign = new Campaign { Candidate = candidate, Ttl = TimeSpan.FromMinutes(10) };
        return Assert.IsType<LeaderReply.Leading>(await node.Client.Leaders.HeartbeatAsync(Name, campaign, Cancel)).Term;
    }
}

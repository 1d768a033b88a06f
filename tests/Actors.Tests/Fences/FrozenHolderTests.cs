using System.Text.RegularExpressions;
using Actors.Leaders;
using Actors.Locks;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Fences.FencedNode;

namespace Actors.Tests.Fences;

/// <summary>A holder that falls silent inside a fenced transaction.</summary>
[SecondTier]
public sealed partial class FrozenHolderTests(SharedPostgres postgres)
{
    private const string Show = "show idle_in_transaction_session_timeout";

    private static readonly TimeSpan Short = TimeSpan.FromSeconds(3);

    [Fact]
    public async Task The_successors_of_a_holder_and_of_a_leader_do_not_wait_for_their_transactions_forever()
    {
        await using var node = await StartAsync(postgres);
        await using var holder = await node.ConnectAsync();
        await using var leader = await node.ConnectAsync();
        await ExecuteAsync(holder, $"begin; {Check("report", await AcquireAsync(node, "report", Short))}");
        var lease = await node.Client.Locks.AcquireAsync("report", wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
        await lease.DisposeAsync();
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ExecuteAsync(holder, "commit"));

        var won = await node.Client.Leaders.HeartbeatAsync("billing", new Campaign { Candidate = "a", Ttl = Short }, Cancel);
        await ExecuteAsync(leader, $"begin; {Check("billing", Assert.IsType<LeaderReply.Leading>(won).Term)}");
        var campaign = node.Client.Leaders.CampaignAsync("billing", "b", cancellationToken: Cancel);
        await using var successor = await campaign.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ExecuteAsync(leader, "commit"));
    }

    [Fact]
    public async Task The_limit_is_the_shortest_lease_or_the_users_stricter_one_and_ends_with_the_transaction()
    {
        await using var node = await StartAsync(postgres);
        await using var user = await node.ConnectAsync();
        await using var ofSession = await node.Client.Locks.AcquireAsync("session", cancellationToken: Cancel);
        var day = Check("day", await AcquireAsync(node, "day", TimeSpan.FromDays(1)));
        var odd = Check("odd", await AcquireAsync(node, "odd", TimeSpan.FromSeconds(600.5)));

        Assert.Equal("1d", await LimitAfterAsync(day));
        Assert.Equal("15s", await LimitAfterAsync(Check("session", ofSession.FencingToken)));
        Assert.Equal("600500ms", await LimitAfterAsync($"{odd}; {day}"));
        Assert.Equal("0", await ExecuteAsync(user, Show));

        await ExecuteAsync(user, "set idle_in_transaction_session_timeout = '1h'");
        Assert.Equal("1h", await LimitAfterAsync(day));
        Assert.Equal("600500ms", await LimitAfterAsync(odd));
        Assert.Equal("0", await LimitAfterAsync($"{odd}; set local idle_in_transaction_session_timeout = 0"));
        Assert.Equal("1h", await ExecuteAsync(user, Show));

        async Task<object?> LimitAfterAsync(string sql)
        {
            await ExecuteAsync(user, $"begin; {sql}");
            var limit = await ExecuteAsync(user, Show);
            await ExecuteAsync(user, "commit");
            return limit;
        }
    }

    [Fact]
    public async Task The_manuals_update_does_not_block_the_next_holders_update_forever()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "locks.md"), Cancel);
        var recipe = SqlBlock().Match(page).Groups[1].Value.Replace("'15s'", "'1s'", StringComparison.Ordinal);
        await using var node = await StartAsync(postgres);
        await using var frozen = await node.ConnectAsync();
        await using var next = await node.ConnectAsync();
        await ExecuteAsync(next, "create table report (id int, text text, fence bigint); insert into report values (1, '', 0)");

        await WriteAsync(frozen, 16);
        await WriteAsync(next, 17);

        Assert.Equal(17L, await ExecuteAsync(next, "commit; select fence from report"));

        async Task WriteAsync(NpgsqlConnection user, long token)
        {
            await ExecuteAsync(user, "begin");
            await using var update = new NpgsqlCommand(recipe, user);
            update.Parameters.AddRange(new NpgsqlParameter[] { new("id", 1), new("text", ""), new("token", token) });
            Assert.Equal(1, await update.ExecuteNonQueryAsync(Cancel));
        }
    }

    private static async Task<long> AcquireAsync(FencedNode node, string name, TimeSpan ttl)
    {
        var request = new AcquireLock { RequestId = name, Owner = "a", Ttl = ttl };
        return (await node.Client.Locks.AcquireLeaseAsync(name, request, TimeSpan.Zero, Cancel)).FencingToken;
    }

    [GeneratedRegex("```sql(.*?)```", RegexOptions.Singleline)]
    private static partial Regex SqlBlock();
}

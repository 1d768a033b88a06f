using System.ComponentModel;
using System.Reflection;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Leases;
using Actors.Locks;
using Actors.Sessions;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Add = Actors.Entities.Counters.Counter.Add;
using ErrorCode = Actors.ActorsErrorCode;
using LockLease = Actors.Locks.LockGrant;

namespace Actors.Tests.Compatibility;

#pragma warning disable CS0618 // These tests are written against 0.1.0.

public sealed class LegacyClientTests(HttpNode node) : IClassFixture<HttpNode>
{
    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task A_lease_is_on_the_page_of_locks()
    {
        var command = new AcquireLock { RequestId = "r-1", Owner = "me", EarlyHandOff = true };
        LockLease lease = await Client.Locks.AcquireLeaseAsync("listed", command, TimeSpan.Zero, Cancel);
        LockPage page = await Client.Locks.ListAsync(new ListLocks { Prefix = "listed" }, Cancel);
        Assert.Equal(lease.FencingToken, Assert.Single(page.Items).LastToken);
    }

    [Fact]
    public async Task Leaving_gives_up_a_request()
    {
        await Client.Locks.AcquireLeaseAsync("left", new AcquireLock { RequestId = "r-1", Owner = "me" }, TimeSpan.Zero, Cancel);
        await Client.Locks.LeaveAsync("left", "r-1");
        Assert.Empty((await Client.Locks.DescribeAsync("left", null, Cancel)).Holders);
    }

    [Fact]
    public async Task A_session_counts_its_holds()
    {
        await using var handle = await Client.Locks.AcquireAsync("held", new LockRequest { EarlyHandOff = true }, default, Cancel);
        var holder = Assert.Single((await Client.Locks.DescribeAsync("held", null, Cancel)).Holders);
        Assert.Equal(1, (await Client.Sessions.DescribeAsync(holder.Session!, Cancel))!.Holds);
    }

    [Fact]
    public async Task A_page_keeps_its_cursor()
    {
        await Client.Entities.Get<Counter>("paged-1").ExecuteAsync(new Add(1), null, Cancel);
        await Client.Entities.Get<Counter>("paged-2").ExecuteAsync(new Add(1), null, Cancel);
        var request = new ListEntities { Type = "counter", Prefix = "paged", Limit = 1 };
        EntityPage first = await Client.Entities.ListAsync(request, Cancel);
        EntityPage second = await Client.Entities.ListAsync(request with { Cursor = first.NextCursor }, Cancel);
        Assert.Equal("paged-2", Assert.Single(second.Items).Id);
    }

    [Fact]
    public async Task Events_are_followed_with_the_token_as_fourth_argument()
    {
        await Client.Entities.Get<Counter>("followed").ExecuteAsync(new Add(1), null, Cancel);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var first = await Client.Events.FollowAsync("", "entity/counter", "followed", deadline.Token).FirstAsync(deadline.Token);
        Assert.Equal("changed", first.Type);
    }

    [Fact]
    public void The_old_rules_refuse_invalid_values()
    {
        Refusal?[] refusals =
        [
            Names.Refuse("name", "a/b"), Names.RefuseType("type", "A"), LockName.Refuse(""), SessionName.Refuse(""),
            LeaseRules.RefuseTtl(LeaderRules.TtlMax * 2), LeaseRules.RefuseText("text", "abc", 1, 2), LeaseRules.RefuseMetadata(null),
            LockRules.Refuse(new AcquireLock { RequestId = "", Owner = "me" }), SessionRules.Refuse(new OpenSession { Owner = "" }),
            LeaderRules.Refuse(new LeaderPolicy { Seats = 0 }), LeaderRules.RefuseRole(""), PartitionRules.RefuseGroup(""),
        ];
        Assert.All(refusals, refusal => Assert.True(refusal?.Code is ErrorCode.InvalidKey or ErrorCode.InvalidRequest));
    }

    [Fact]
    public void The_old_rules_accept_valid_values()
    {
        object?[] faults =
        [
            LockName.Refuse("report"), LeaseRules.RefuseTtl(LeaderRules.TtlDefault), LeaderRules.Refuse(LeaderPolicy.Default),
            EntityLimits.ExplainRequestId("r-1"), EntityLimits.ExplainTtl(1), EntityLimits.ExplainTags(["a"]),
        ];
        Assert.All(faults, Assert.Null);
    }

    [Fact]
    public void A_record_that_has_grown_is_deconstructed_as_before()
    {
        var (body, version, replayed) = new CommandReply.Done("{}", 7, true);
        Assert.Equal(("{}", 7L, true), (body, version, replayed));
    }

    [Fact]
    public void Every_obsolete_member_is_hidden_from_completion()
    {
        // The compiler marks the constructors of types with required members as obsolete.
        var obsolete = Recordings.Libraries.SelectMany(library => library.GetExportedTypes())
            .SelectMany(type => type.GetMembers(WireContract.OwnMembers | BindingFlags.Static).Append(type))
            .Where(member => member is not ConstructorInfo && member.IsDefined(typeof(ObsoleteAttribute), inherit: false))
            .ToList();
        Assert.NotEmpty(obsolete);
        Assert.DoesNotContain(
            obsolete, member => member.GetCustomAttribute<EditorBrowsableAttribute>()?.State != EditorBrowsableState.Never);
    }

    [Fact]
    public void Every_using_alias_of_the_guide_names_a_public_type()
    {
        var types = Recordings.Libraries.SelectMany(library => library.GetExportedTypes()).Select(type => type.FullName!.Replace('+', '.'));
        var targets = File.ReadLines(Path.Combine(Repository.Root, "src", "Upgrades", "programs-of-0.1.md"))
            .Where(line => line.StartsWith("global using ", StringComparison.Ordinal))
            .Select(line => line.Split(" = ")[1].TrimEnd(';'))
            .ToList();
        Assert.NotEmpty(targets);
        Assert.Empty(targets.Except(types));
    }
}

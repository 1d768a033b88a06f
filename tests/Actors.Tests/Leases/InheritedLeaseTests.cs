using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Records;
using Actors.Sessions;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;

namespace Actors.Tests.Leases;

/// <summary>A new activation counts a lease from the last commit that its silo has heard of, and not from its own read.</summary>
public sealed class InheritedLeaseTests
{
    // A test ends before the hour after which a sweep writes a role again.
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(40);
    private static readonly TimeSpan Most = Ttl * 0.7;
    private static readonly RecordKey Key = RecordKey.Create(GrainTypes.Role, "r");

    [Fact]
    public async Task Leases_do_not_start_again_with_their_grains()
    {
        await using var node = await ActorsTestHost.StartAsync();
        var (leaders, sessions) = (node.Client.Leaders, node.Client.Sessions);
        await leaders.HeartbeatAsync("r", For("a"), Cancel);
        await leaders.Partitions.HeartbeatAsync("g", new MemberHeartbeat { Member = "a", Partitions = 1, Ttl = Ttl }, Cancel);
        await sessions.OpenAsync("s", new OpenSession { Owner = "a", Ttl = Ttl }, Cancel);
        await node.AdvanceAsync(Most);
        await leaders.Partitions.DescribeAsync("g", Cancel);

        await DeactivateAsync(node, GrainTypes.Role, "r");
        await DeactivateAsync(node, GrainTypes.PartitionGroup, "g");
        await DeactivateAsync(node, GrainTypes.Session, "s");
        Assert.IsType<LeaderReply.Following>(await leaders.HeartbeatAsync("r", For("b"), Cancel));
        Assert.Single((await leaders.Partitions.DescribeAsync("g", Cancel)).Members);
        Assert.True((await sessions.DescribeAsync("s", Cancel))!.IsOpen);

        await node.AdvanceAsync(Most);
        Assert.IsType<LeaderReply.Leading>(await leaders.HeartbeatAsync("r", For("b"), Cancel));
        await Eventually.HoldsAsync(async () => (await leaders.Partitions.DescribeAsync("g", Cancel)).Members.IsEmpty, "nobody is left");
        Assert.False((await sessions.DescribeAsync("s", Cancel))?.IsOpen ?? false);
    }

    [Fact]
    public async Task A_renewal_that_the_silo_has_not_heard_of_gets_its_full_time()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using var node = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var leaders = node.Client.Leaders;
        await leaders.HeartbeatAsync("r", For("a"), Cancel);
        await node.AdvanceAsync(Most);

        var row = (await database.ReadAsync([Key], Cancel))[0].Record!;
        var renewal = new RecordWrite { Key = Key, Action = WriteAction.Update, ExpectedVersion = row.Version, State = row.State };
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([renewal]));
        Assert.Equal("a", (await leaders.DescribeAsync("r", Cancel)).Leader);

        await node.AdvanceAsync(Most);
        Assert.IsType<LeaderReply.Following>(await leaders.HeartbeatAsync("r", For("b"), Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task The_lease_of_a_role_does_not_start_again_when_its_silo_is_lost()
    {
        await using var cluster = await SiloCluster.StartAsync(2);
        var role = cluster.GrainsOf(cluster.Silos[^1]).GetRecordGrain<ILeaderGrain>(GrainTypes.Role, "r");
        await role.CampaignAsync(For("a"), Cancel);
        var row = await cluster.ServicesOf(cluster.Silos[0]).GetRequiredService<StoreRecords>().ReadAsync(Key, Cancel);
        var commit = new CommitNotice(role.GetGrainId(), Epoch: 0, row.Record!.Version, Ttl);
        var witness = cluster.ServicesOf(cluster.Silos[0]).GetRequiredService<CommitWitness>();
        await Eventually.HoldsAsync(() => witness.FindHeardAt(commit) is not null, "the other silo has heard of the commit");
        var before = (await cluster.Client.Leaders.DescribeAsync("r", Cancel)).Leaders[0].ExpiresAt;
        var left = before - TimeProvider.System.GetUtcNow();

        await cluster.KillAsync();
        await Task.Delay(TimeSpan.FromSeconds(2), Cancel);

        // A lease that has started again would end at least the delay later than one that started before the kill.
        var after = (await cluster.Client.Leaders.DescribeAsync("r", Cancel)).Leaders[0].ExpiresAt;
        Assert.InRange(after - before, -RecordClock.ErrorMax * 2, Ttl - left + TimeSpan.FromSeconds(1));
    }

    private static Campaign For(string candidate) => new() { Candidate = candidate, Ttl = Ttl };

    private static async Task DeactivateAsync(ActorsTestHost node, string kind, string key)
        => await node.Grains.GetRecordGrain<IRecordGrain>(kind, key).AsReference<IGrainManagementExtension>().DeactivateOnIdle(Cancel);
}

using Actors.Leaders;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Leaders;

public sealed class LeaderGrainTests
{
    [Fact]
    public async Task A_role_outlives_its_node_and_its_lease_is_counted_anew()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        long firstTerm;
        await using (var first = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database)))
        {
            firstTerm = Assert.IsType<LeaderReply.Leading>(await first.Client.Leaders.HeartbeatAsync("r", For("a"), Cancel)).Term;
        }

        await using var second = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        Assert.Equal("a", Assert.IsType<LeaderReply.Following>(await second.Client.Leaders.HeartbeatAsync("r", For("b"), Cancel)).Leader);
        await second.Client.Leaders.ResignAsync("r", "b", term: 0, Cancel);
        await second.AdvanceAsync(TimeSpan.FromSeconds(70));
        await using var handle = await second.Client.Leaders.CampaignAsync("r", "b", cancellationToken: Cancel);
        Assert.True(handle.Term > firstTerm);
    }

    [Fact]
    public async Task A_campaign_whose_commit_was_not_acknowledged_gets_its_term_on_the_repeat()
    {
        await using var database = new FaultyDatabase(new MemoryDatabase(TimeProvider.System), TimeProvider.System);
        await using var node = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var faults = 0;
        database.OnCommit = writes => writes.Any(write => write.Key.Kind == "role") && faults++ == 0 ? CommitFault.ThrowAfter : CommitFault.None;
        var reply = Assert.IsType<LeaderReply.Leading>(await node.Client.Leaders.HeartbeatAsync("r", For("a"), Cancel));
        Assert.True(faults >= 2);
        Assert.Equal(reply.Term, Assert.Single((await node.Client.Leaders.DescribeAsync("r", Cancel)).Terms).Term);
    }

    [Fact]
    public async Task Whoever_watches_is_told_of_a_change_long_before_the_wait_is_over()
    {
        await using var node = await ActorsTestHost.StartAsync(silo: StopClock);
        await node.Client.Leaders.HeartbeatAsync("r", For("a"), Cancel);
        var seen = await node.Client.Leaders.DescribeAsync("r", Cancel);
        var watching = WatchAsync(node, seen);
        await node.Client.Leaders.DescribeAsync("r", Cancel);
        await node.Client.Leaders.SetPolicyAsync("r", new LeaderPolicy { Seats = 2 }, Cancel);
        Assert.NotEqual(seen.Version, (await watching.WaitAsync(Eventually.DefaultTimeout, Cancel)).Version);
    }

    [Fact]
    public async Task A_candidate_that_a_new_activation_does_not_know_need_not_wait_to_campaign_again()
    {
        await using var node = await ActorsTestHost.StartAsync(silo: StopClock);
        var role = node.Grains.GetRecordGrain<ILeaderGrain>("role", "r");
        await role.CampaignAsync(For("a"), Cancel);
        var seen = await role.DescribeAsync(Cancel);
        var request = new ObserveRole { SeenVersion = seen.Version, Wait = ObserveRole.WaitMax, Instance = "1" };
        await role.ObserveAsync(request, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        await role.CampaignAsync(For("b") with { Instance = "1" }, Cancel);
        var waiting = role.ObserveAsync(request, Cancel);
        await role.DescribeAsync(Cancel);
        await role.ResignAsync(new Resign { Candidate = "a" }, Cancel);
        Assert.Equal("b", (await waiting.WaitAsync(Eventually.DefaultTimeout, Cancel)).Leader);
    }

    [Fact]
    public async Task An_activation_that_another_writer_has_overtaken_lets_its_observers_go()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using var node = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        await node.Client.Leaders.HeartbeatAsync("r", For("a"), Cancel);
        var seen = await node.Client.Leaders.DescribeAsync("r", Cancel);
        var watching = node.Client.Leaders.WaitAsync("r", seen.Version, TimeSpan.FromSeconds(60), Cancel);
        await node.Client.Leaders.DescribeAsync("r", Cancel);

        var key = RecordKey.Create("role", "r");
        var row = (await database.ReadAsync([key], Cancel))[0].Record!;
        var foreign = new RecordWrite
        {
            Key = key,
            Action = WriteAction.Update,
            ExpectedVersion = row.Version,
            State = $$"""{"lastTerm":{{seen.Term}},"revision":{{seen.Version + 1}},"terms":[]}""",
            Status = "free",
        };
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([foreign]));

        // The leader's heartbeat is a write, so it finds out at once.
        var reply = Assert.IsType<LeaderReply.Leading>(await node.Client.Leaders.HeartbeatAsync("r", For("a"), Cancel));
        Assert.True(reply.Term > seen.Term);
        Assert.NotEqual(seen.Version, (await watching.WaitAsync(TimeSpan.FromSeconds(4), Cancel)).Version);
    }

    [Fact]
    public async Task A_seat_whose_leader_is_silent_is_given_on_without_anyones_asking_and_the_others_are_kept()
    {
        await using var node = await ActorsTestHost.StartAsync();
        var leaders = node.Client.Leaders;
        await leaders.SetPolicyAsync("r", new LeaderPolicy { Seats = 2 }, Cancel);
        var first = Assert.IsType<LeaderReply.Leading>(await leaders.HeartbeatAsync("r", For("kept"), Cancel)).Term;
        await leaders.HeartbeatAsync("r", For("silent") with { Ttl = TimeSpan.FromSeconds(1) }, Cancel);
        await leaders.HeartbeatAsync("r", For("next"), Cancel);
        var seen = await leaders.ObserveAsync("r", Cancel).FirstAsync(role => role.Leader == "next", Cancel);
        Assert.Equal([("kept", first), ("next", first + 2)], seen.Leaders.Select(leader => (leader.Candidate, leader.Term)));
        Assert.Equal(("silent", LeaderTermEnd.Expired), (seen.Terms[1].Leader, seen.Terms[1].End));
    }

    [Fact]
    public async Task A_policy_whose_commit_was_not_acknowledged_is_in_force_after_the_repeat()
    {
        await using var database = new FaultyDatabase(new MemoryDatabase(TimeProvider.System), TimeProvider.System);
        await using var node = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var faults = 0;
        database.OnCommit = writes => writes.Any(write => write.Key.Kind == "role") && faults++ == 0 ? CommitFault.ThrowAfter : CommitFault.None;
        var policy = new LeaderPolicy { Seats = 2, Preemption = true };
        await node.Client.Leaders.SetPolicyAsync("r", policy, Cancel);
        Assert.True(faults > 0);
        Assert.Equal(policy, await node.Client.Leaders.GetPolicyAsync("r", Cancel));
    }

    [Theory]
    [InlineData(0, 60, "Actors:Leaders:CandidatesMax")]
    [InlineData(1001, 60, "Actors:Leaders:CandidatesMax")]
    [InlineData(1, 59, "Actors:Leaders:IdleRetention")]
    public void Options_out_of_range_are_named(int candidatesMax, int retentionSeconds, string named)
    {
        var options = new LeaderOptions { CandidatesMax = candidatesMax, IdleRetention = TimeSpan.FromSeconds(retentionSeconds) };
        Assert.Contains(named, Assert.Single(new LeaderOptionsValidator().Validate(null, options).Failures!), StringComparison.Ordinal);
        Assert.True(new LeaderOptionsValidator().Validate(null, new LeaderOptions()).Succeeded);
    }

    private static Campaign For(string candidate) => new() { Candidate = candidate, Ttl = TimeSpan.FromMinutes(1) };

    /// <summary>By a clock that stands still, no wait ends by itself.</summary>
    private static void StopClock(ISiloBuilder silo) => silo.Services.AddSingleton<TimeProvider>(new FakeTimeProvider());

    private static Task<LeaderDescription> WatchAsync(ActorsTestHost node, LeaderDescription seen)
    {
        var request = new ObserveRole { SeenVersion = seen.Version, Wait = ObserveRole.WaitMax };
        return node.Grains.GetRecordGrain<ILeaderGrain>("role", "r").ObserveAsync(request, Cancel);
    }
}

using System.Text.Json.Nodes;
using Actors.Leaders.Partitions;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Leaders.Partitions;

public sealed class PartitionGrainTests
{
    [Fact]
    public async Task Whoever_watches_is_told_of_a_change_long_before_the_wait_is_over()
    {
        await using var node = await ActorsTestHost.StartAsync();
        var groups = node.Client.Leaders.Partitions;
        await groups.HeartbeatAsync("g", For("a"), Cancel);
        var seen = await groups.DescribeAsync("g", Cancel);
        var watching = groups.WaitAsync("g", seen.Generation, TimeSpan.FromSeconds(60), Cancel);
        await groups.DescribeAsync("g", Cancel);
        await groups.HeartbeatAsync("g", For("b"), Cancel);
        Assert.NotEqual(seen.Generation, (await watching.WaitAsync(ObserveGroup.WaitMax / 2, Cancel)).Generation);
    }

    [Fact]
    [SecondTier]
    public async Task Partitions_are_spread_and_silent_members_given_up_without_anyones_asking()
    {
        await using var time = new RunningTime();
        await using var node = await ActorsTestHost.StartAsync(silo: silo =>
        {
            time.Drive(silo);
            silo.Configuration["Actors:Leaders:Partitions:RebalanceDelay"] = "00:00:00.5";
        });
        var groups = node.Client.Leaders.Partitions;
        await groups.HeartbeatAsync("g", For("kept"), Cancel);

        // It has to be seen with its partitions, so it is silent only from then on.
        await Eventually.StepAsync(
            async () => await CountAsync("silent") == 2,
            () => groups.HeartbeatAsync("g", For("silent") with { Ttl = TimeSpan.FromSeconds(1) }, Cancel));
        await Eventually.HoldsAsync(async () => await CountAsync("kept") == 4);

        async Task<int> CountAsync(string member)
            => (await groups.DescribeAsync("g", Cancel)).Partitions.Count(one => one.Owner == member);
    }

    [Fact]
    public async Task An_activation_that_another_writer_has_overtaken_refuses_nobody_as_no_member()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using var node = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var groups = node.Client.Leaders.Partitions;
        var later = Assert.IsType<PartitionReply.Joined>(await groups.HeartbeatAsync("g", For("a"), Cancel)).Membership + 1;

        var key = RecordKey.Create("partition-group", "g");
        await Eventually.HoldsAsync(OvertakeAsync);

        var reply = await groups.HeartbeatAsync("g", For("a") with { Membership = later }, Cancel);
        Assert.Equal(later, Assert.IsType<PartitionReply.Joined>(reply).Membership);

        // False if the activation itself has just written.
        async Task<bool> OvertakeAsync()
        {
            var row = (await database.ReadAsync([key], Cancel))[0].Record!;
            var state = JsonNode.Parse(row.State)!;
            state["lastTerm"] = later;
            state["members"]![0]!["lease"]!["token"] = later;
            var foreign = new RecordWrite { Key = key, Action = WriteAction.Update, ExpectedVersion = row.Version, State = state.ToJsonString(), KeepsFacets = true };
            return await database.CommitAsync([foreign]) is [WriteResult.Committed];
        }
    }

    private static MemberHeartbeat For(string member) => new() { Member = member, Ttl = TimeSpan.FromMinutes(1), Partitions = 4 };
}

using System.Collections.Concurrent;
using Actors.Leaders.Partitions;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Leaders;

/// <summary>The examples of "Partitions" in docs/leaders.md.</summary>
[SecondTier]
public sealed class PartitionTests
{
    private readonly ConcurrentDictionary<int, long> _working = [];

    [Fact]
    public async Task The_only_member_works_on_all_partitions_until_it_leaves()
    {
        await using var host = await StartAsync();
        var actors = host.Client;

        await using var membership = await actors.Leaders.Partitions.JoinAsync(
            "mailboxes",
            member: $"{Environment.MachineName}-{Environment.ProcessId}",
            new JoinOptions { Partitions = 8 },
            (context, stopping) => ProcessAsync(context.Partition, context.Term, stopping));

        await Eventually.HoldsAsync(() => _working.Count == 8);

        await membership.LeaveAsync();  // Stops all work, waits for it, and leaves. Disposing does the same, but never throws.

        Assert.Empty(_working);
    }

    [Fact]
    public async Task A_member_without_a_handle_is_visible_until_it_leaves()
    {
        await using var host = await StartAsync();
        var actors = host.Client;

        var groups = actors.Leaders.Partitions;
        var reply = await groups.HeartbeatAsync("mailboxes", new MemberHeartbeat { Member = "anna", Partitions = 8 });
        var now = await groups.DescribeAsync("mailboxes");
        var next = await groups.WaitAsync("mailboxes", now.Generation, wait: TimeSpan.FromSeconds(1));
        IAsyncEnumerable<GroupDescription> changes = groups.ObserveAsync("mailboxes");
        var all = await groups.ListAsync(new ListGroups());
        await groups.LeaveAsync("mailboxes", "anna");

        Assert.IsType<PartitionReply.Joined>(reply);
        Assert.All([now, next, Assert.Single(all.Items)], group => Assert.Equal("anna", Assert.Single(group.Members).Id));
        Assert.Empty((await changes.FirstAsync()).Members);
    }

    private static Task<ActorsTestHost> StartAsync()
        => ActorsTestHost.StartAsync();

    private async Task ProcessAsync(int partition, long term, CancellationToken stopping)
    {
        _working[partition] = term;
        try
        {
            await Task.Delay(Timeout.Infinite, stopping);
        }
        finally
        {
            _working.TryRemove(partition, out _);
        }
    }
}

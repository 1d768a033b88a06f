using Actors.Leaders.Partitions;

namespace Actors.Tests.Restores;

/// <summary>What the machine of a partition group decides after a recovery. Before it, 'a' owns both partitions.</summary>
public sealed class RestoredGroupTests
{
    private const long Epoch = RestoredRecord<PartitionState>.Epoch;

    private readonly PartitionOptions _options = new() { RebalanceDelay = TimeSpan.Zero };
    private readonly RestoredRecord<PartitionState> _group = new();

    public RestoredGroupTests() => Beat("a");

    [Theory]
    [InlineData("a", 1L)]
    [InlineData("a", null)]
    [InlineData("lost", 9L)]
    public void A_former_member_is_not_renewed(string member, long? membership)
    {
        _group.Recover(holdSeconds: 0);
        var refusal = Assert.IsType<PartitionReply.Refused>(Beat(member, membership)).Refusal;
        Assert.Equal(ActorsErrorCode.NotMember, refusal.Code);
        Assert.Contains("restored", refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_joins_during_the_hold_gets_its_partitions_after_it_without_a_busy_timer()
    {
        _group.Recover(holdSeconds: 5);
        _group.Apply(PartitionMachine.Leave(_group.Image, new LeaveGroup { Member = "a" }, _group.Now, _options));
        var joined = Assert.IsType<PartitionReply.Joined>(Beat("b"));
        Assert.Equal((Epoch + 1, 0), (joined.Membership, joined.Assigned.Length));
        Assert.Equal(TimeSpan.FromSeconds(1), PartitionMachine.Next(_group.Image.State, _group.Now, _options));

        _group.Pass(5);
        Assert.True(_group.Apply(PartitionMachine.Settle(_group.Image, _group.Now, _options)));
        Assert.Equal([new("b", Epoch + 2, false), new("b", Epoch + 3, false)], _group.Image.State!.Partitions.ToArray());
    }

    [Fact]
    public void A_former_member_keeps_its_partitions_until_it_has_expired()
    {
        _group.Recover(holdSeconds: 0);
        _group.Pass(10.4);
        Assert.Empty(Assert.IsType<PartitionReply.Joined>(Beat("b")).Assigned);
        _group.Pass(0.1);
        Assert.Equal(2, Assert.IsType<PartitionReply.Joined>(Beat("b")).Assigned.Length);
    }

    [Fact]
    public void A_former_member_gets_no_free_partition()
    {
        Beat("b");
        _group.Recover(holdSeconds: 0);
        _group.Apply(PartitionMachine.Leave(_group.Image, new LeaveGroup { Member = "a" }, _group.Now, _options));
        Assert.All(_group.Image.State!.Partitions, partition => Assert.Null(partition.Owner));
    }

    private PartitionReply Beat(string member, long? membership = null)
    {
        var heartbeat = new MemberHeartbeat { Member = member, Membership = membership, Partitions = 2, Ttl = TimeSpan.FromSeconds(10) };
        return _group.Apply(PartitionMachine.Heartbeat(_group.Image, heartbeat, _group.Now, _options));
    }
}

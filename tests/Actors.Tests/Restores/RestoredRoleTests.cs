using Actors.Leaders;
using Actors.Tests.Leaders;

namespace Actors.Tests.Restores;

/// <summary>What the machine of a role decides after a recovery. Before it, 'a' leads in term 1.</summary>
public sealed class RestoredRoleTests
{
    private const long Epoch = RestoredRecord<LeaderState>.Epoch;

    private readonly LeaderBench _role = new();

    public RestoredRoleTests()
    {
        _role.Campaign("a");
        _role.FailOver();
        _role.Image = _role.Image with { Epoch = Epoch };
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("lost", 2)]
    public void A_former_leader_can_neither_renew_nor_proclaim(string leader, long term)
    {
        Assert.All([_role.Campaign(leader, expectedTerm: term), _role.Proclaim(leader, term, "here")], reply =>
        {
            var refusal = Assert.IsType<LeaderReply.Refused>(reply).Refusal;
            Assert.Equal(ActorsErrorCode.NotLeader, refusal.Code);
            Assert.Contains("restored", refusal.Detail, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_former_leader_that_names_no_term_waits_for_the_end_of_its_old_one_even_if_a_seat_is_free()
    {
        _role.SetPolicy(LeaderPolicy.Default with { Seats = 2 });
        _role.Pass(15.7);
        Assert.Equal("", Assert.IsType<LeaderReply.Following>(_role.Campaign("a")).Leader);
        _role.Pass(0.1);
        Assert.Equal(Epoch + 1, Assert.IsType<LeaderReply.Leading>(_role.Campaign("a")).Term);
        Assert.Contains("restored", _role.Describe().Terms[1].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Candidates_keep_their_order_during_the_hold()
    {
        _role.HoldLeft = TimeSpan.FromSeconds(5);
        _role.Campaign("b");
        Assert.Null(Assert.IsType<LeaderReply.Left>(_role.Resign("a", term: 1)).Successor);
        Assert.IsType<LeaderReply.Following>(_role.Campaign("c"));
        Assert.False(_role.Expire());

        _role.HoldLeft = TimeSpan.Zero;
        Assert.True(_role.Expire());
        Assert.Equal($"b:{Epoch + 1}", _role.Leading());
    }

    [Fact]
    public void A_former_leader_that_waits_and_then_resigns_is_not_elected()
    {
        _role.Campaign("a");
        _role.Resign("a");
        Assert.Equal("", _role.Leading());
    }

    [Fact]
    public void The_queue_has_its_limit_during_the_hold()
    {
        _role.HoldLeft = TimeSpan.FromSeconds(5);
        _role.Options.CandidatesMax = 1;
        _role.Resign("a");
        _role.Campaign("b");
        Assert.Equal(ActorsErrorCode.TooManyCandidates, Assert.IsType<LeaderReply.Refused>(_role.Campaign("c")).Refusal.Code);
    }

    [Fact]
    public void Observers_get_a_version_above_all_lost_ones_before_anything_has_changed()
    {
        Assert.Equal(Epoch, LeaderDescriptions.VersionOf(_role.Image));
        Assert.Equal(Epoch, Assert.IsType<LeaderReply.Following>(_role.Campaign("b")).Version);
    }
}

using Actors.Leaders;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Leaders;

/// <summary>Several processes that campaign under one name, and terms that somebody else ends.</summary>
public sealed class LeaderNameTests
{
    private static readonly Campaign One = new() { Candidate = "a", Instance = "one" };
    private static readonly Campaign Two = new() { Candidate = "a", Instance = "two" };

    private readonly LeaderBench _bench = new();

    [Fact]
    public void Of_two_processes_under_one_name_only_one_leads()
    {
        Assert.Equal(1, Assert.IsType<LeaderReply.Leading>(_bench.Campaign(One)).Term);
        Assert.Equal("a", Assert.IsType<LeaderReply.Following>(_bench.Campaign(Two)).Leader);
        Assert.IsType<LeaderReply.Following>(_bench.Campaign("a"));
        Assert.Equal(1, Assert.IsType<LeaderReply.Leading>(_bench.Campaign(One)).Term);
    }

    [Fact]
    public void A_process_that_was_restarted_leads_under_its_old_name_when_its_earlier_term_has_run_out()
    {
        _bench.Campaign(One);
        _bench.Pass(10);
        _bench.Campaign(Two);
        _bench.Pass(5.8);
        Assert.Equal(2, Assert.IsType<LeaderReply.Leading>(_bench.Campaign(Two)).Term);
        Assert.IsType<LeaderReply.Refused>(_bench.Campaign(One with { ExpectedTerm = 1 }));
    }

    [Fact]
    public void Who_resigns_ends_its_own_term_and_leaves_its_own_place()
    {
        _bench.Campaign(One);
        _bench.Campaign(Two);
        Assert.Equal(new LeaderReply.Left(EndedTerm: null), _bench.Resign(new Resign { Candidate = "a", Instance = "two" }));
        Assert.Empty(_bench.Describe().Candidates);
        _bench.Campaign(Two);
        Assert.Equal(new LeaderReply.Left(1, "a", 2), _bench.Resign(new Resign { Candidate = "a", Instance = "one" }));
        Assert.Equal(2, Assert.IsType<LeaderReply.Leading>(_bench.Campaign(Two)).Term);
    }

    [Fact]
    public void Who_resigns_for_another_process_is_told_how_to_end_its_term()
    {
        _bench.Campaign(One);
        var refused = Assert.IsType<LeaderReply.Refused>(_bench.Resign("a")).Refusal;
        Assert.Equal((ActorsErrorCode.NotLeader, "1"), (refused.Code, refused.Facts["term"]));
        Assert.Equal("a:1", _bench.Leading());
    }

    [Fact]
    public void A_term_that_an_operator_ends_is_recorded_as_broken_and_why()
    {
        _bench.Campaign(One);
        _bench.Campaign("b");
        Assert.Equal(new LeaderReply.Left(1, "b", 2), _bench.Break(1, "its machine burns"));
        var ended = _bench.Describe().Terms[1];
        Assert.Equal((LeaderTermEnd.Broken, "its machine burns"), (ended.End, ended.Reason));
        Assert.Equal(["leader-elected", "leader-broken", "leader-elected"], _bench.Events.Select(happened => happened.Type));

        // Again is once, and another term is not touched.
        Assert.Equal(new LeaderReply.Left(EndedTerm: null), _bench.Break(1, "its machine burns"));
        Assert.Equal(ActorsErrorCode.PreconditionFailed, Assert.IsType<LeaderReply.Refused>(_bench.Break(3, "why")).Refusal.Code);
        Assert.Equal(ActorsErrorCode.InvalidRequest, Assert.IsType<LeaderReply.Refused>(_bench.Break(2, "")).Refusal.Code);
        Assert.Equal("b:2", _bench.Leading());
    }

    [Fact]
    public void A_leader_that_an_operator_asks_to_hand_over_is_followed_by_the_chosen_candidate()
    {
        foreach (var id in (string[])["a", "b", "c"]) _bench.Campaign(id);
        Assert.Equal(ActorsErrorCode.PreconditionFailed, Assert.IsType<LeaderReply.Refused>(_bench.HandOver(2, "upgrade")).Refusal.Code);
        Assert.Contains("'d' does not wait", Assert.IsType<LeaderReply.Refused>(_bench.HandOver(1, "upgrade", "d")).Refusal.Detail, StringComparison.Ordinal);
        Assert.Equal(ActorsErrorCode.InvalidRequest, Assert.IsType<LeaderReply.Refused>(_bench.HandOver(1, "")).Refusal.Code);

        Assert.IsType<LeaderReply.Asked>(_bench.HandOver(1, "upgrade", "c"));
        Assert.IsType<LeaderReply.Asked>(_bench.HandOver(1, "upgrade", "c"));
        Assert.False(_bench.Wrote);
        Assert.Equal("a:1", _bench.Leading());
        _bench.FailOver();
        foreach (var id in (string[])["b", "c"]) _bench.Campaign(id);
        Assert.Equal(
            new LeaderYield(LeaderYieldReason.HandOver, LeaderBench.Start.AddSeconds(15), "upgrade", "c"),
            Assert.IsType<LeaderReply.Leading>(_bench.Campaign("a")).YieldRequested);
        Assert.Equal(new LeaderReply.Left(1, "c", 2), _bench.Resign("a", 1, handOffTo: "b"));
        Assert.Equal((LeaderTermEnd.Resigned, "upgrade"), (_bench.Describe().Terms[1].End, _bench.Describe().Terms[1].Reason));

        // A repeat after a lost reply does not concern the next leader.
        Assert.IsType<LeaderReply.Asked>(_bench.HandOver(1, "upgrade", "c"));
        Assert.Null(_bench.Describe().Leaders[0].YieldRequested);
    }

    [Fact]
    public void A_leader_that_does_not_hand_over_is_replaced_when_its_lease_expires()
    {
        foreach (var id in (string[])["a", "b", "c"]) _bench.Campaign(id);
        _bench.HandOver(1, "upgrade", "c");
        _bench.Campaign("a");
        _bench.Pass(10);
        foreach (var id in (string[])["a", "b", "c"]) _bench.Campaign(id);
        _bench.Pass(5);
        Assert.Equal(ActorsErrorCode.NotLeader, Assert.IsType<LeaderReply.Refused>(_bench.Campaign("a")).Refusal.Code);
        _bench.Pass(5);
        foreach (var id in (string[])["b", "c"]) _bench.Campaign(id);
        Assert.Equal("a:1", _bench.Leading());
        _bench.Pass(6);
        Assert.True(_bench.Expire());
        Assert.Equal("c:2", _bench.Leading());
    }

    [Fact]
    public async Task Two_clients_of_one_name_lead_one_after_the_other_and_an_operator_ends_a_term_over_http()
    {
        await using var node = await ActorsTestHost.StartAsync();
        var options = new CampaignOptions { Ttl = TimeSpan.FromMinutes(10) };
        await using var first = await node.Client.Leaders.CampaignAsync("job", "a", options, Cancel);
        Assert.Null(await node.Client.Leaders.TryCampaignAsync("job", "a", options, Cancel));
        var next = node.Client.Leaders.CampaignAsync("job", "a", options, Cancel);
        await Eventually.HoldsAsync(async () => !(await node.Client.Leaders.DescribeAsync("job", Cancel)).Candidates.IsEmpty);
        Assert.False(next.IsCompleted);

        Assert.Equal(428, await SendAsync(node, HttpMethod.Post, "handovers", ifMatch: null));
        Assert.Equal(412, await SendAsync(node, HttpMethod.Post, "handovers", "\"7\""));
        Assert.Equal(202, await SendAsync(node, HttpMethod.Post, "handovers", $"\"{first.Term}\""));
        Assert.Equal("it hangs", (await node.Client.Leaders.DescribeAsync("job", Cancel)).Leaders[0].YieldRequested!.Detail);
        Assert.Equal(428, await BreakAsync(node, ifMatch: null));
        Assert.Equal(412, await BreakAsync(node, "\"7\""));
        Assert.Equal(204, await BreakAsync(node, $"\"{first.Term}\""));
        await using var second = await next;
        Assert.Equal(first.Term + 1, second.Term);
        var terms = await node.Http.GetStringAsync("/v1/roles/job/terms", Cancel);
        Assert.Contains("\"end\":\"broken\"", terms, StringComparison.Ordinal);
        Assert.Contains("\"reason\":\"it hangs\"", terms, StringComparison.Ordinal);
    }

    private static Task<int> BreakAsync(ActorsTestHost node, string? ifMatch) => SendAsync(node, HttpMethod.Delete, "leader", ifMatch);

    private static async Task<int> SendAsync(ActorsTestHost node, HttpMethod method, string what, string? ifMatch)
    {
        using var answer = await node.Http.RequestAsync(method, $"/v1/roles/job/{what}", new { reason = "it hangs" }, ("If-Match", ifMatch));
        return (int)answer.StatusCode;
    }
}

using Actors.Leaders;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Leaders;

/// <summary>The examples of docs/leaders.md that call <see cref="LeaderClient"/>.</summary>
[SecondTier]
public sealed class LeaderTests
{
    [Fact]
    public async Task A_leader_hands_over_to_the_candidate_that_it_names()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        await using var leader = await actors.Leaders.CampaignAsync("mailer", "anna");  // Waits until it is elected.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(leader.SteppingDown, leader.YieldRequested);
        await leader.ProclaimAsync("https://anna.example");
        await SendMailsAsync(leader.Term, stop.Token);
        string? successor = await leader.ResignAsync(handOffTo: "bob");                 // Optional: disposing the handle also resigns.

        Assert.Equal("bob", successor);

        async Task SendMailsAsync(long term, CancellationToken stopping)
        {
            Assert.Equal((await actors.Leaders.DescribeAsync("mailer", stopping)).Term, term);
            await actors.Leaders.HeartbeatAsync("mailer", new Campaign { Candidate = "carol" }, stopping);
            await actors.Leaders.HeartbeatAsync("mailer", new Campaign { Candidate = "bob" }, stopping);
        }
    }

    [Fact]
    public async Task A_single_attempt_fails_while_another_candidate_leads()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var anna = await actors.Leaders.CampaignAsync("mailer", "anna");

        await using var leader = await actors.Leaders.TryCampaignAsync("mailer", "bob");  // Null if another candidate leads.

        Assert.Null(leader);
    }

    [Fact]
    public async Task An_observer_first_gets_the_current_leader()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var anna = await actors.Leaders.CampaignAsync("mailer", "anna", new CampaignOptions { Value = "https://anna.example" });
        using var observing = new CancellationTokenSource(Eventually.DefaultTimeout);
        var stopping = observing.Token;
        string? address = null;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var role in actors.Leaders.ObserveAsync("mailer", stopping))
            {
                UseAddress(role.Value);  // Now, and after each change. Null while there is no leader.
            }
        });

        Assert.Equal("https://anna.example", address);

        void UseAddress(string? value)
        {
            address = value;
            observing.Cancel();
        }
    }

    [Fact]
    public async Task A_role_is_read_in_three_ways()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var anna = await actors.Leaders.CampaignAsync("mailer", "anna");

        var now = await actors.Leaders.DescribeAsync("mailer");
        var next = await actors.Leaders.WaitAsync("mailer", now.Version, wait: TimeSpan.FromSeconds(1));  // Waits for one change.
        var roles = await actors.Leaders.ListAsync(new ListRoles { Prefix = "mail" });

        Assert.All([now, next, Assert.Single(roles.Items)], role => Assert.Equal("anna", role.Leader));
    }

    [Fact]
    public async Task A_policy_is_stored()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        await actors.Leaders.SetPolicyAsync("mailer", new LeaderPolicy { Preemption = true, MinTenure = TimeSpan.FromMinutes(5) });
        LeaderPolicy policy = await actors.Leaders.GetPolicyAsync("mailer");

        Assert.True(policy.Preemption);
    }

    [Fact]
    public async Task An_operator_replaces_the_leader()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var anna = await actors.Leaders.CampaignAsync("mailer", "anna");
        await actors.Leaders.HeartbeatAsync("mailer", new Campaign { Candidate = "bob" });
        var term = anna.Term;

        await actors.Leaders.HandOverAsync("mailer", term, "Maintenance", successor: "bob");
        await actors.Leaders.BreakAsync("mailer", term, "The machine has crashed");

        Assert.Equal("bob", (await actors.Leaders.DescribeAsync("mailer")).Leader);
    }

    [Fact]
    public async Task A_caller_without_a_handle_leads_and_resigns()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        if (await actors.Leaders.HeartbeatAsync("mailer", new Campaign { Candidate = "anna" }) is LeaderReply.Leading leading)
        {
            await actors.Leaders.ProclaimAsync("mailer", new Proclaim { Candidate = "anna", Term = leading.Term, Value = "ready" });
            await actors.Leaders.ResignAsync("mailer", "anna", leading.Term);
        }

        Assert.Equal(LeaderTermEnd.Resigned, Assert.Single((await actors.Leaders.DescribeAsync("mailer")).Terms).End);
    }
}

using Actors.Cluster;
using Actors.Jobs;
using Actors.Overview;
using Actors.Sagas;
using Actors.Subscriptions;
using static Actors.Tests.Overview.Judged;

namespace Actors.Tests.Overview;

/// <summary>The rules of health, without a host.</summary>
public sealed class FindingRuleTests
{
    private static readonly SagaProblem HeldBack =
        Judged.Sagas(SagaStatus.Running, SagaErrorCodes.HeldBack) with { IsJob = true, Count = 9_998, HasMore = true };

    private static readonly JobStatistics Backlog = new() { Name = "order", Waiting = 50_000, Age = TimeSpan.FromHours(2) };

    [Theory]
    [InlineData(5L << 20, 60, "The database a1 has only 5 MiB left on its disk")]
    [InlineData(null, 3600, "The database a1 has a transaction that has been open for 60 minutes")]
    [InlineData(9_000_000_000, 60, null)]
    public void Little_room_and_an_old_transaction_are_problems(long? freeBytes, int seconds, string? cause)
    {
        var usage = Usage with { FreeBytes = freeBytes, OldestTransaction = TimeSpan.FromSeconds(seconds) };

        Assert.Equal(cause, StoreFindings.Of(Store(Database() with { Usage = usage })).SingleOrDefault()?.Cause);
    }

    [Theory]
    [InlineData("b", "member", "The database b is down", true)]
    [InlineData("", "unknown", "A database is down", true)]
    [InlineData("b", "spare", "The database b is down", false)]
    [InlineData("b", "removed", null, false)]
    public void A_database_that_is_down_is_an_outage_if_the_store_needs_it(string id, string role, string? cause, bool isOutage)
    {
        var store = Store(Database(), Database(id, role) with { Fault = "No." });

        Assert.Equal((cause, isOutage), (StoreFindings.Of(store).SingleOrDefault()?.Cause, StoreFindings.HasOutage(store)));
    }

    [Fact]
    public void Slots_without_an_owner_and_the_obstacle_of_a_plan_are_problems()
    {
        var plan = new PlanDescription("add", "b", 1, 2, Now, IsCancelled: false, Obstacle: "Full.", Move: null);

        var findings = StoreFindings.Of(Store(Database()) with { Plan = plan, Fault = "Slot 7." });

        Assert.Equal(
            ["Some slots cannot be used: Slot 7.", "The plan to add b has an obstacle: Full."],
            findings.Select(finding => $"{finding.Cause}: {finding.Detail}"));
    }

    [Theory]
    [InlineData(SagaDirection.Forward, false)]
    [InlineData(SagaDirection.Backward, true)]
    public void An_executed_call_of_a_compensating_saga_must_be_undone_by_hand(SagaDirection direction, bool saysSo)
    {
        var finding = SagaFindings.Of(Judged.Sagas(SagaStatus.Stuck, SagaErrorCodes.DoubtExpired) with { Direction = direction }, Now);

        Assert.Equal(saysSo, finding.Advice.Contains("by hand", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(SagaStatus.Running, 1, "Recovering: order retries charge")]
    [InlineData(SagaStatus.Running, 60, "Warning: order retries charge")]
    [InlineData(SagaStatus.Waiting, 60, "Warning: order waits at charge")]
    [InlineData(SagaStatus.Stuck, 1, "Problem: order is stuck at charge")]
    public void Sagas_that_get_no_further_for_long_are_a_warning(SagaStatus status, int minutes, string expected)
    {
        var finding = SagaFindings.Of(Judged.Sagas(status), Now.AddMinutes(minutes));

        Assert.Equal(expected, $"{finding.Severity}: {finding.Cause}");
    }

    [Theory]
    [InlineData(true, "The jobs order are paused")]
    [InlineData(false, "The jobs order are behind")]
    public void A_backlog_has_one_cause(bool isPaused, string cause)
    {
        JobPause[] pauses = isPaused ? [new JobPause("order", Now, null, null)] : [];

        var finding = Assert.Single(JobFindings.Of(Reading(HeldBack), [Backlog], pauses));

        Assert.Equal((cause, 50_000), (finding.Cause, finding.Count));
    }

    [Fact]
    public void A_backlog_that_is_too_large_to_read_has_the_count_of_its_queue()
    {
        var finding = Assert.Single(JobFindings.Of(Reading(HeldBack), [Backlog with { Age = TimeSpan.FromMinutes(1) }], []));

        Assert.Equal((FindingSeverity.Recovering, 50_000, false), (finding.Severity, finding.Count, finding.HasMore));
    }

    [Theory]
    [InlineData(SubscriptionStatus.Paused, 0, null)]
    [InlineData(SubscriptionStatus.Paused, 2, "audit could not handle events")]
    [InlineData(SubscriptionStatus.Active, 0, "audit is behind")]
    public void A_paused_subscription_is_not_behind(SubscriptionStatus status, int deadLetters, string? cause)
    {
        var problem = new SubscriptionProblem { Name = "audit", Status = status, DeadLetters = deadLetters };

        Assert.Equal(cause, SubscriptionFindings.Of(problem)?.Cause);
    }

    [Theory]
    [InlineData(1, "1 job")]
    [InlineData(1000, "1,000 jobs")]
    public void A_noun_agrees_with_its_number(long count, string text) => Assert.Equal(text, Amounts.Of(count, "job"));
}

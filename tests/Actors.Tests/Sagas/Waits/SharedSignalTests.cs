using Actors.Sagas;
using Actors.Sagas.Definitions;
using static Actors.Tests.Sagas.WaitHost;

namespace Actors.Tests.Sagas;

/// <summary>A saga takes each signal once, so a wait needs one that no earlier required wait can take.</summary>
public sealed class SharedSignalTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(typeof(TwoApprovals))]
    [InlineData(typeof(ApprovalInBranch))]
    public void A_wait_without_a_signal_of_its_own_is_refused(Type saga)
        => Assert.Contains("its own signal", Assert.Single(SuiteSagas.Register(saga).Faults));

    [Fact]
    public void A_version_that_only_finishes_its_sagas_still_starts_with_a_warning()
    {
        var registry = SuiteSagas.Register(typeof(TwoApprovals), typeof(Mended));

        Assert.Empty(registry.Faults);
        Assert.Contains("its own signal", Assert.Single(registry.Warnings));
    }

    [Fact]
    public void Reminders_branches_and_a_shared_rejection_are_no_mistake()
    {
        var registry = SuiteSagas.Register(typeof(Mended));

        Assert.Empty(registry.Faults.Concat(registry.Warnings));
    }

    [Fact]
    public async Task Such_a_document_cannot_be_added_but_a_stored_one_is_read()
    {
        const string Document = "{'input':{},'steps':["
            + "{'name':'any','timeoutSeconds':1,'signals':{'a':{},'b':{}}},{'name':'a','signal':{},'timeoutSeconds':1}]}";
        var blueprint = DefinitionReader.Read("bill", version: 1, Document.Replace('\'', '"'), new Dictionary<string, string>());

        var refusal = await Assert.ThrowsAsync<DefinitionException>(() => blueprint.CheckAsync(targets: null!, caller: null!, Cancel));

        Assert.Contains("its own signal", refusal.Message);
    }

    private sealed record Payout(int Cents);

    [Saga("payout")]
    private sealed class TwoApprovals : SagaDefinition<Payout>
    {
        protected override void Build(SagaBuilder<Payout> saga) => saga
            .WaitForAny("manager", Day, Meal.Accepted, Meal.Rejected)
            .WaitForAny("director", Day, Meal.Accepted, Meal.Rejected);
    }

    [Saga("payout")]
    private sealed class ApprovalInBranch : SagaDefinition<Payout>
    {
        protected override void Build(SagaBuilder<Payout> saga) => saga
            .WaitForAny("manager", Day, Meal.Accepted, Meal.Rejected)
            .When("large", x => x.Input.Cents > 1000, large => large.WaitFor(Meal.Accepted, Day));
    }

    [Saga("payout", Version = 2)]
    private sealed class Mended : SagaDefinition<Payout>
    {
        protected override void Build(SagaBuilder<Payout> saga) => saga
            .WaitForAnyOptional("early", Day, Meal.Accepted, Meal.Rejected)
            .When("large", x => x.Input.Cents > 1000,
                large => large.WaitForAny("director", Day, Meal.Accepted, Meal.Rejected),
                small => small.WaitForAny("manager", Day, Meal.Accepted, Meal.Rejected))
            .WaitForAny("bank", Day, Meal.Open, Meal.Rejected);
    }
}

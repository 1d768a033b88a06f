using Actors.Commands;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;

namespace Actors.Tests.Sagas;

public sealed class ChildAnswerTests
{
    private static readonly ParentLink Parent = new(new SagaParent("meal", "1", "dish", Item: null), "request", Depth: 1, Width: 1);
    private static readonly StepResult<Price> Quote = new("hold");

    private static readonly SagaState Child = SagaRows.Calling(SagaRows.Pay) with
    {
        Status = SagaStatus.Completed,
        Parent = Parent,
        Results = [new SagaResult("hold", new JsonText("""{"amount":900}"""))],
    };

    [Fact]
    public void A_renamed_member_of_a_childs_result_is_not_read_as_its_default()
    {
        var results = ResultsOf(SagaRows.Plan.With(SagaRows.Hold, step => step with { Do = SagaCommand.MethodKind }));

        Assert.Contains("WasNamed", Assert.Throws<SagaDataException>(() => results.Result(Quote)).Message);
    }

    [Fact]
    public void The_response_of_a_childs_service_can_have_other_members()
        => Assert.Equal(new Price(), ResultsOf(SagaRows.Plan).Result(Quote));

    [Fact]
    public void A_later_parent_with_the_same_keys_does_not_adopt_the_child()
    {
        var later = new ChildRequest(Parent with { StartedAt = DateTimeOffset.UnixEpoch }, Stop: null);

        var reply = ChildAnswers.Of("1", Child, SagaRows.Plan, later);

        Assert.Equal(SagaErrorCodes.SagaIdTaken, Assert.IsType<CommandReply.Refused>(reply).Refusal.Reason);
    }

    [Theory]
    [InlineData(SagaStepClass.Query, SagaCommand.HttpKind, true)]
    [InlineData(SagaStepClass.Condition, SagaCommand.ConditionKind, true)]
    [InlineData(SagaStepClass.Wait, SagaCommand.DelayKind, true)]
    [InlineData(SagaStepClass.Pivot, SagaCommand.MethodKind, false)]
    [InlineData(SagaStepClass.Query, "entity/stock", false)]
    [InlineData(SagaStepClass.Query, SagaCommand.EventKind, false)]
    [InlineData(SagaStepClass.Wait, SagaCommand.SignalKind, false)]
    public void A_child_is_unchanged_only_if_no_other_step_can_have_had_an_effect(SagaStepClass other, string kind, bool isUnchanged)
    {
        var plan = SagaRows.Plan.With(SagaRows.Pay, step => step with { Class = other, Do = kind });
        var child = Child with { Results = [Child.Results[0] with { Unchanged = true }, new SagaResult("pay", new JsonText("true"))] };

        Assert.Equal(isUnchanged, IsUnchanged(child, plan));
        Assert.False(IsUnchanged(child, plan: null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_child_with_a_loop_is_unchanged_if_all_its_items_are(bool areAll)
    {
        var statuses = new[] { ItemStatus.Unchanged, areAll ? ItemStatus.Unchanged : ItemStatus.Done };
        var child = Child.WithLoop("hold", new SagaLoop { Count = 2, BatchSize = 2, Items = [], Statuses = [.. statuses] });

        Assert.Equal(areAll, IsUnchanged(child, SagaRows.Plan.With(SagaRows.Hold, step => step with { Parallelism = 2 })));
    }

    [Fact]
    public void A_child_that_only_queries_is_still_undone()
        => Assert.False(IsUnchanged(Child, SagaRows.Plan.With(SagaRows.Hold, step => step with { Class = SagaStepClass.Query })));

    private static bool IsUnchanged(SagaState child, SagaPlan? plan)
        => Assert.IsType<CommandReply.Done>(ChildAnswers.Of("1", child, plan, new ChildRequest(Parent, Stop: null))).Unchanged;

    private static ChildResult ResultsOf(SagaPlan plan)
    {
        var reply = ChildAnswers.Of("1", Child, plan, new ChildRequest(Parent, Stop: null) { ReadsTypes = true });
        return ActorsJson.ReadStored<ChildResult>(Assert.IsType<CommandReply.Done>(reply).Body);
    }

    private sealed record Price(int Cents = 0);
}

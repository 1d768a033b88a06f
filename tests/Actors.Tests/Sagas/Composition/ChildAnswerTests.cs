using Actors.Commands;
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

    private static ChildResult ResultsOf(SagaPlan plan)
    {
        var reply = ChildAnswers.Of("1", Child, plan, new ChildRequest(Parent, Stop: null) { ReadsTypes = true });
        return ActorsJson.ReadStored<ChildResult>(Assert.IsType<CommandReply.Done>(reply).Body);
    }

    private sealed record Price(int Cents = 0);
}

using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>A notice can arrive at any point of the round whose reply it outdates.</summary>
public sealed class NewsTests
{
    private static readonly SagaPlan Plan = SagaRows.Plan.With(SagaRows.Hold, step => step with { Do = "saga/dish" });
    private static readonly Moment Now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
    private static readonly SagaOptions Options = new();

    private static readonly FailedAttempt StillRunning = new(
        new SagaAttempt(SagaRows.Hold, Undo: false, Number: 1, InDoubt: false),
        new CallOutcome.Failed(FailureKind.InProgress, "child-running", "") { Notifier = SagaWaitReason.Child });

    private RecordImage<SagaState> _image = new(SagaRows.Calling(SagaRows.Hold), Version: 1);

    [Theory]
    [InlineData("notice reply")]
    [InlineData("reply notice")]
    [InlineData("pause notice resume reply")]
    [InlineData("reply notice-without-plan wake")]
    public void The_saga_asks_again_after_a_notice_and_then_sleeps(string order)
    {
        foreach (var happening in order.Split(' ')) Apply(happening);

        Assert.Equal(SagaPhase.Calling, _image.State.Phase());
        Assert.Equal(DueChange.In(SagaNews.AskAgainAfter), Apply("reply").Due);
    }

    [Fact]
    public void A_child_is_due_until_its_parent_has_had_its_newest_change()
    {
        var parent = new ParentLink(new SagaParent("meal", "1", "dish", Item: null), "request", Depth: 1, Width: 1);
        _image = _image with { State = _image.State! with { Parent = parent } };
        var stuck = Commit(At(_image, Plan, Now).GetStuck(_image.State, new SagaIncident.GaveUp(false, new("hold", "sold-out", ""))));
        var noticeOfStuck = SagaDuties.Of(_image.State);
        Apply("terminate");

        var afterFailure = Commit(SagaDutyMachine.Discharge(At(_image, Plan, Now), new SagaDuties(Notice: null, [], [])));
        var afterOldNotice = Commit(SagaDutyMachine.Discharge(At(_image, Plan, Now), noticeOfStuck));

        Assert.Equal(DueChange.In(TimeSpan.FromSeconds(5)), afterFailure.Due);
        Assert.Equal(DueChange.In(TimeSpan.Zero), afterOldNotice.Due);
        Assert.Equal(DueChange.In(TimeSpan.Zero), stuck.Due);
        Assert.False(SagaMachine.Expire(At(_image, Plan, Now with { Utc = Now.Utc.AddYears(1) })).Writes);
        var noticeOfEnd = SagaDuties.Of(_image.State);
        Assert.Equal(DueChange.In(Plan.Retention!.Value), Commit(SagaDutyMachine.Discharge(At(_image, Plan, Now), noticeOfEnd)).Due);
        Assert.StartsWith("""{"format":4""", SagaState.Type.Write(_image.State));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_stuck_child_shows_while_another_request_of_its_round_is_repeated(bool isInProgress)
    {
        var child = new ChildLink("saga/dish", "1", new ParentLink(new SagaParent("order", "1", "hold", null), "request", 1, 1));
        var saga = _image.State! with { Children = ImmutableSortedDictionary<string, ChildLink>.Empty.Add("hold", child) };
        var stuck = StillRunning with { Failure = StillRunning.Failure with { Code = SagaErrorCodes.ChildStuck } };
        var polled = StillRunning with { Failure = new(isInProgress ? FailureKind.InProgress : FailureKind.Unanswered, "other", "") };

        var next = SagaRetries.Repeat(At(_image, Plan, Now), saga, [polled, stuck], jitter: 0).Next!;

        Assert.Equal(ChildReport.Stuck, SagaFamily.ReportOf(next));
    }

    private Decision<SagaState, MachineReply> Apply(string happening) => Commit(happening switch
    {
        "reply" => SagaStepMachine.Failed(At(_image, Plan, Now), [StillRunning], jitter: 0),
        "notice" => SagaNews.Notify(At(_image, Plan, Now, Options)),
        "notice-without-plan" => SagaNews.Notify(At(_image, plan: null, Now, Options)),
        "wake" => SagaMachine.TakeOver(At(_image, Plan, Now, Options), driverEnded: false),
        _ => Act(Enum.Parse<SagaVerb>(happening, ignoreCase: true)),
    });

    private Decision<SagaState, MachineReply> Act(SagaVerb verb)
        => SagaOperatorMachine.Act(At(_image, Plan, Now, Options), new ActOnSaga { Verb = verb, RequestId = $"{verb}" });

    private Decision<SagaState, MachineReply> Commit(Decision<SagaState, MachineReply> decision)
    {
        _image = _image.Commit(decision, Plan, Now);
        return decision;
    }
}

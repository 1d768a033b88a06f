using System.Diagnostics;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Asks the <see cref="SagaTable"/> about the outcomes of a round, and carries out its move.</summary>
internal static class SagaStepMachine
{
    /// <summary>A step or its undo was executed. Its result and the next step are stored in one write.</summary>
    public static SagaDecision Done(RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, CallOutcome.Done reply, Moment now)
    {
        var turn = new SagaTurn(image, plan, now);
        if (SagaTable.Decide(image.State, plan, attempt, reply) != SagaMove.Advance) return turn.Ignore();
        return attempt.Undo ? SagaCompensation.Advance(turn, image.State!, attempt) : Advance(turn, image.State!, attempt, reply);
    }

    /// <summary>Several members of a group were executed. They are decided one after another, and stored in one write.</summary>
    public static SagaDecision AllDone(RecordImage<SagaState> image, SagaPlan plan, IReadOnlyList<DoneAttempt> members, Moment now)
    {
        var all = new SagaTurn(image, plan, now).Ignore();
        foreach (var (attempt, reply) in members)
        {
            var one = Done(image with { State = all.Reply.Image.State }, plan, attempt, reply, now);
            if (one.Writes) all = SagaDecisions.Join(all, one);
        }

        return all;
    }

    /// <summary>The round has requests without a result. They are repeated together, unless the table has another move for one.</summary>
    /// <param name="image">The record, which has the results of the round's other requests.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="failures">One for each request without a result.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens a delay by up to a half.</param>
    /// <param name="now">The current time.</param>
    public static SagaDecision Failed(
        RecordImage<SagaState> image, SagaPlan plan, IReadOnlyList<FailedAttempt> failures, double jitter, Moment now)
    {
        var turn = new SagaTurn(image, plan, now);
        var round = failures.Where(failed => MoveOf(failed) is not (SagaMove.Ignore or SagaMove.EndDoubt)).ToList();
        if (round.Count == 0) return turn.Ignore();

        var saga = image.State!;
        var decisive = round.Find(failed => MoveOf(failed) == SagaMove.AwaitBuild)
            ?? round.Find(failed => failed.Failure.Kind is FailureKind.NeedsOperator or FailureKind.Replayed)
            ?? round.Find(failed => MoveOf(failed) != SagaMove.Repeat)
            ?? round[0];
        return MoveOf(decisive) switch
        {
            SagaMove.AwaitBuild => AwaitBuild(turn, round, decisive),
            SagaMove.Repeat => SagaRetries.Repeat(turn, saga, round, jitter),
            SagaMove.SendNewRequest => SendNewRequest(turn, saga, decisive, jitter),
            SagaMove.SkipForSignal => Skip(turn, NoteEndOfRequest(turn, saga, decisive)),
            SagaMove.SkipRefused => SkipRefused(turn, saga, decisive),
            SagaMove.Compensate => Compensate(turn, saga, round, decisive),
            SagaMove.GetStuck => turn.Stuck(GiveUp(turn, saga, round, decisive), decisive.ErrorIn(plan)),
            SagaMove.GetStuckRestored => turn.Stuck(GiveUp(turn, saga, round, decisive), ExplainRestored(saga, decisive.ErrorIn(plan))),
            _ => throw new UnreachableException("A failure cannot advance a saga."),
        };

        SagaMove MoveOf(FailedAttempt failed) => SagaTable.Decide(image.State, plan, failed.Attempt, failed.Failure);
    }

    private static SagaDecision Advance(SagaTurn turn, SagaState saga, SagaAttempt attempt, CallOutcome.Done reply)
    {
        var step = turn.Plan.Steps[attempt.Step];
        var result = new SagaResult(step.Name, new JsonText(reply.Result)) { Unchanged = reply.Unchanged };
        var moved = SagaProgress.AddResult(turn, SagaSignals.Take(saga, step), result, attempt.Number);

        // A step without a result always fits, so an operator can mark this one as done.
        if (reply.Result != CallOutcome.Done.NoResult && moved.CheckSize() is { } full)
        {
            return turn.Stuck(SagaRequests.PutInDoubt(saga), new SagaError(step.Name, SagaErrorCodes.TooLarge, full.Detail));
        }

        var isGroupOpen = moved.Step is not null && SagaPath.AreParallel(turn.Plan, attempt.Step, moved.Cursor);
        if (!isGroupOpen) return SagaProgress.Arrive(turn, turn.NewRound(moved), DueChange.Keep);

        // The other members were called too, and their outcomes are not stored yet.
        var next = turn.NewRound(moved) with
        {
            Attempts = saga.Attempts,
            CallSince = saga.CallSince,
            InProgressSince = saga.InProgressSince,
        };
        return turn.Continue(SagaRequests.PutInDoubt(next), DueChange.Keep);
    }

    private static SagaDecision AwaitBuild(SagaTurn turn, List<FailedAttempt> round, FailedAttempt decisive)
    {
        var leavesDoubt = round.Exists(failed => SagaRequests.LeavesDoubt(turn.Plan, failed));
        return SagaDecisions.Keep(turn.Image, new SagaAction.AwaitBuild(decisive.Failure, leavesDoubt));
    }

    /// <summary>A retry cannot get past an expired doubt, and that error says what can.</summary>
    private static SagaError ExplainRestored(SagaState saga, SagaError error)
        => error.Code == SagaErrorCodes.DoubtExpired ? error : SagaLostTime.ExplainTurnBack(saga, error.Code);

    private static SagaDecision SendNewRequest(SagaTurn turn, SagaState saga, FailedAttempt refused, double jitter)
    {
        var counted = CountRefusal(turn, NoteEndOfRequest(turn, saga, refused), refused);
        return SagaRetries.SendNewRequest(turn, counted, refused, jitter);
    }

    private static SagaDecision SkipRefused(SagaTurn turn, SagaState saga, FailedAttempt refused)
    {
        var step = turn.Plan.Steps[refused.Attempt.Step].Name;
        var counted = CountRefusal(turn, NoteEndOfRequest(turn, saga, refused), refused);
        return Skip(turn, counted.WithRefusals(step, counted.RefusalsOf(step) with { Code = refused.Failure.Code }));
    }

    private static SagaDecision Skip(SagaTurn turn, SagaState saga)
        => SagaProgress.Arrive(turn, SagaProgress.Skip(turn, saga), DueChange.Keep);

    private static SagaDecision Compensate(SagaTurn turn, SagaState saga, List<FailedAttempt> round, FailedAttempt decisive)
    {
        var stepsInDoubt = SagaRequests.StepsInDoubtAfter(saga, turn.Plan, round);
        var cause = decisive.ErrorIn(turn.Plan);
        return SagaCompensation.Begin(turn, GiveUp(turn, saga, round, decisive), cause, stepsInDoubt, DueChange.Keep);
    }

    /// <summary>Stores how the last round of a step has ended, and whether it leaves a doubt.</summary>
    private static SagaState GiveUp(SagaTurn turn, SagaState saga, List<FailedAttempt> round, FailedAttempt decisive)
    {
        saga = SagaRequests.NoteDoubts(saga, turn.Plan, round);

        // An operator's retry must be a new request too.
        saga = CountRefusal(turn, saga, decisive);

        // A batch of items could push everything else out of the history.
        var noted = decisive.Attempt.Item is null ? round : [decisive];
        foreach (var failed in noted)
        {
            var outcome = failed.Failure.Kind.MayHaveRun() ? "in-doubt" : "refused";
            saga = saga.AddFailure(turn.Now, turn.Plan.Steps[failed.Attempt.Step], failed, outcome);
        }

        return saga with { Attempts = decisive.Attempt.Number };
    }

    /// <summary>Raises the number in the step's request id, if the failure is a refusal that the step retries.</summary>
    private static SagaState CountRefusal(SagaTurn turn, SagaState saga, FailedAttempt failed)
    {
        var step = turn.Plan.Steps[failed.Attempt.Step];
        if (!SagaTable.CountsAsRetriedRefusal(step, failed.Attempt, failed.Failure)) return saga;
        return saga.WithRefusals(step.Name, new StepRefusals(saga.RefusalsOf(step.Name).Count + 1, Code: null));
    }

    /// <summary>For a step that expects refusals, the history numbers the requests and not their attempts.</summary>
    private static SagaState NoteEndOfRequest(SagaTurn turn, SagaState saga, FailedAttempt failed)
    {
        if (failed.Failure.Kind == FailureKind.HeldBack) return saga;
        var step = turn.Plan.Steps[failed.Attempt.Step];
        var request = failed.Attempt with { Number = saga.RefusalsOf(step.Name).Count + 1 };
        var outcome = failed.Failure.Kind == FailureKind.Refused ? "refused" : "failed";
        return saga.AddFailure(turn.Now, step, failed with { Attempt = request }, outcome);
    }
}

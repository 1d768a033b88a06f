using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Ends the doubts that the driver can decide: those that a cancellation, a deadline or a pause has stored while an attempt was under way,
/// and that of a step which was repeated before its undo.
/// </summary>
internal static class SagaDoubtMachine
{
    /// <summary>Stores the outcomes of a round for which the table says <see cref="SagaMove.EndDoubt"/>.</summary>
    public static SagaDecision End(
        RecordImage<SagaState> image, SagaPlan plan, IEnumerable<DoneAttempt> replies, IEnumerable<FailedAttempt> failures, Moment now)
    {
        var turn = new SagaTurn(image, plan, now);
        var done = replies.Where(one => EndsDoubt(one.Attempt, one.Reply)).ToList();
        var notDone = failures.Where(one => EndsDoubt(one.Attempt, one.Failure)).ToList();
        if (done.Count == 0 && notDone.Count == 0) return turn.Ignore();

        var saga = image.State!;
        var ofSteps = notDone.FindAll(failed => SagaRequests.AwaitsUndoInDoubt(saga, plan, failed.Attempt));
        if (done.Count == 0 && ofSteps.Count == 0) return NarrowDoubtOfPause(turn, saga, notDone);
        if (ofSteps.Find(failed => failed.Failure.Kind == FailureKind.Replayed) is { } replayed)
        {
            return turn.Stuck(saga, ExplainReplay(saga, plan.Steps[replayed.Attempt.Step]));
        }

        foreach (var one in done) saga = AddResult(turn, saga, one);
        foreach (var one in ofSteps) saga = LeaveOut(turn, saga, one);

        // This keeps the status, so a saga that was paused after its cancellation stays paused while it has something to undo.
        return SagaCompensation.Reorder(turn, saga);

        bool EndsDoubt(SagaAttempt attempt, CallOutcome outcome)
            => SagaTable.Decide(image.State, plan, attempt, outcome) == SagaMove.EndDoubt;
    }

    /// <summary>The pause has put the whole round in doubt. A service that redirects may have executed the request.</summary>
    private static SagaDecision NarrowDoubtOfPause(SagaTurn turn, SagaState saga, List<FailedAttempt> notDone)
    {
        var withoutEffect = notDone.Where(failed => !SagaNonces.IsRedirect(failed.Failure.Code)).Select(failed => failed.Attempt);
        var next = SagaRounds.DoubtAllBut(saga, turn.Plan, [.. withoutEffect]);
        return SagaDecisions.Write(turn.Image, next, SagaAction.None.Instance, DueChange.Keep);
    }

    private static SagaError ExplainReplay(SagaState saga, SagaPlanStep step) => new(
        saga.Step,
        SagaErrorCodes.KeyTaken,
        $"The service has answered the key of '{step.Name}' before, for a saga that a restore has lost or for another one. "
        + "Use 'retry' to undo that step, or 'mark-done' to skip its undo.");

    private static SagaState AddResult(SagaTurn turn, SagaState saga, DoneAttempt done)
    {
        var (attempt, reply) = done;
        var step = turn.Plan.Steps[attempt.Step].Name;

        // Most undos need no result, so one that does not fit must not stop them.
        var result = SagaLoopMachine.Fits(reply, saga.BytesLeft()) ? reply.Result : CallOutcome.Done.NoResult;
        if (attempt.Item is { } item)
        {
            var status = reply.Unchanged ? ItemStatus.Unchanged : ItemStatus.Done;
            return WithItem(saga, step, item, saga.LoopOf(step)!.With(item, status).WithResult(item, result));
        }

        return saga.AddHistory(turn.Now, "do", "done", step, attempt.Number) with
        {
            Results = saga.Results.Add(new SagaResult(step, new JsonText(result)) { Unchanged = reply.Unchanged }),
        };
    }

    private static SagaState LeaveOut(SagaTurn turn, SagaState saga, FailedAttempt failed)
    {
        var step = turn.Plan.Steps[failed.Attempt.Step];
        if (failed.Attempt.Item is { } item) return WithItem(saga, step.Name, item, saga.LoopOf(step.Name)!.With(item, ItemStatus.NotDone));

        var noted = saga.AddHistory(turn.Now, "undo", "skipped", step.Name, detail: "The step was not executed.");
        return noted with { Undo = saga.Undo.Remove(step.Name) };
    }

    /// <summary>The doubt of the item's undo was that of the item's repeat.</summary>
    private static SagaState WithItem(SagaState saga, string step, int item, SagaLoop loop)
        => saga.WithLoop(step, loop) with { ItemsInDoubt = saga.ItemsInDoubt?.Remove(item) };
}

using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Ends doubts by the outcomes that arrive after the saga has stopped waiting for them. A cancellation, a deadline or a pause puts a
/// request
/// that is in flight in doubt, and its reply comes later. A step in doubt that is repeated before its undo gets its result here too.
/// </summary>
internal static class SagaDoubtMachine
{
    /// <summary>Stores the outcomes of a round for which the table says <see cref="SagaMove.EndDoubt"/>.</summary>
    public static SagaDecision End(DecisionContext context, List<DoneAttempt> replies, List<FailedAttempt> failures)
    {
        var done = replies.FindAll(one => EndsDoubt(context, one.Attempt, one.Reply));
        var notDone = failures.FindAll(one => EndsDoubt(context, one.Attempt, one.Failure));
        if (done.Count == 0 && notDone.Count == 0) return context.Ignore();

        var (saga, plan) = (context.Saga!, context.Plan);
        var notToUndo = notDone.FindAll(failed => SagaRequests.AwaitsUndoInDoubt(saga, plan, failed.Attempt.Request));
        if (done.Count == 0 && notToUndo.Count == 0) return EndDoubtsOfPause(context, saga, notDone);
        if (notToUndo.Find(failed => failed.Failure.Kind == FailureKind.Replayed) is { } replayed)
        {
            return context.GetStuck(saga, new SagaIncident.KeyReplayed(plan.Steps[replayed.Attempt.Step].Name));
        }

        foreach (var one in done) saga = AddResult(context, saga, one);
        foreach (var one in notToUndo) saga = LeaveOut(context, saga, one);

        // This keeps the status, so a saga that was paused after its cancellation stays paused while it has something to undo.
        return SagaCompensation.Reorder(context, saga);
    }

    private static bool EndsDoubt(DecisionContext context, SagaAttempt attempt, CallOutcome outcome)
        => SagaTable.Decide(context.Saga, context.Plan, attempt, outcome) == SagaMove.EndDoubt;

    /// <summary>Ends the doubts of the requests that were in flight when the saga was paused, and have failed without an effect.</summary>
    private static SagaDecision EndDoubtsOfPause(DecisionContext context, SagaState saga, List<FailedAttempt> failures)
    {
        var withoutEffect = failures.Where(failed => SagaRequests.RulesOutEffect(context.Plan, failed));
        var next = SagaRequests.EndDoubts(saga, context.Plan, [.. withoutEffect.Select(failed => failed.Attempt.Request)]);
        if (SagaRequests.HaveSameDoubts(saga, next, context.Plan)) return context.Ignore();
        return SagaDecisions.Write(context.Image, next, SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>Stores the result of a step or an item in doubt. The saga then undoes it like any other that was done.</summary>
    private static SagaState AddResult(DecisionContext context, SagaState saga, DoneAttempt done)
    {
        var (attempt, reply) = done;
        var step = context.Plan.Steps[attempt.Step].Name;

        // Most undos need no result, so one that does not fit must not stop them.
        var result = SagaLoopMachine.Fits(reply, saga.BytesLeft()) ? reply.Result : CallOutcome.Done.NoResult;
        if (attempt.Item is { } item)
        {
            var status = reply.Unchanged ? ItemStatus.Unchanged : ItemStatus.Done;
            return WithDecidedItem(saga, step, item, saga.LoopOf(step)!.With(item, status).WithResult(item, result));
        }

        return saga.AddHistory(context.Now, "do", "done", step, attempt.Number) with
        {
            Results = saga.Results.Add(new SagaResult(step, new JsonText(result)) { Unchanged = reply.Unchanged }),
        };
    }

    /// <summary>Removes a step or an item that has had no effect from what the saga undoes.</summary>
    private static SagaState LeaveOut(DecisionContext context, SagaState saga, FailedAttempt failed)
    {
        var step = context.Plan.Steps[failed.Attempt.Step].Name;
        if (failed.Attempt.Item is { } item) return WithDecidedItem(saga, step, item, saga.LoopOf(step)!.With(item, ItemStatus.NotDone));

        var noted = saga.AddHistory(context.Now, "undo", "skipped", step, detail: "The step was not executed.");
        return noted with { Undo = saga.Undo.Remove(step) };
    }

    /// <summary>
    /// Stores the loop with an item whose outcome is now known, and removes the item's doubt from the round of undos. That doubt came from
    /// a repeat of the item which got no reply, and not from its undo.
    /// </summary>
    private static SagaState WithDecidedItem(SagaState saga, string step, int item, SagaLoop loop)
        => saga.WithLoop(step, loop) with { Round = saga.Round.WithoutItem(item) };
}

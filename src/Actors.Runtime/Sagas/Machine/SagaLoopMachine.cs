using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Stores the list of a loop, and the status and result of each item. What follows from a failure is decided as for any step, by
/// <see cref="SagaStepMachine.Failed"/>. steps.md has the safety argument.
/// </summary>
internal static class SagaLoopMachine
{
    // An item's result may be two levels less deep than JSON allows: the loop's array and the saga's description each add one.
    private static readonly JsonDocumentOptions Nestable = new() { MaxDepth = ActorsJson.DepthMax - 2 };

    /// <summary>Stores the list, and opens its first batch. A list that is already stored stays as it is.</summary>
    public static SagaDecision Start(DecisionContext context, SagaAttempt attempt, ImmutableArray<LoopItem> items)
    {
        if (!IsAwaited(context, attempt)) return context.Ignore();

        var step = context.Plan.Steps[attempt.Step];
        var saga = context.Saga!.WithLoop(step.Name, SagaLoop.Of(items, step.Parallelism!.Value));
        if (saga.CheckSize() is not { } full) return NextBatch(context, saga, attempt);

        var failure = new CallOutcome.Failed(FailureKind.Invalid, SagaErrorCodes.TooLarge, $"The list does not fit. {full.Detail}");
        return SagaStepMachine.Failed(context, [new FailedAttempt(attempt, failure)], jitter: 0);
    }

    /// <summary>
    /// Stores which items of the batch were done or undone, and which of the others are in doubt. If none is left, the same write opens
    /// the next batch, or moves on to the next step.
    /// </summary>
    public static SagaDecision Record(DecisionContext context, List<DoneAttempt> replies, List<FailedAttempt> failures)
    {
        var done = replies.FindAll(item => SagaTable.Decide(context.Saga, context.Plan, item.Attempt, item.Reply) == SagaMove.Advance);
        var newDoubts = NewDoubts(context, failures);
        if (done.Count == 0 && newDoubts.Count == 0) return context.Ignore();

        var before = context.Saga!;
        var stored = StoreReplies(before, done);
        var round = before.Round;
        foreach (var item in newDoubts.Concat(stored.TooLarge)) round = round.WithItemInDoubt(item);
        foreach (var item in stored.Finished) round = round.WithoutItem(item);

        var saga = before.WithLoop(before.Step!, stored.Loop) with { Round = round };
        if (stored.Finished.Count == SagaLoops.Batch(before).Length) return NextBatch(context, saga, done[0].Attempt);
        if (stored.TooLarge is [var tooLarge, ..]) return context.GetStuck(saga, new SagaIncident.ResultTooLarge(saga.Step!, tooLarge));
        if (stored.Finished.Count > 0) saga = context.NewVersion(saga) with { TakeOvers = 0 };
        if (saga.LastError?.Item is { } failed && stored.Finished.Contains(failed)) saga = saga with { LastError = null };
        return Continue(context, saga);
    }

    /// <summary>Stores that an operator has done or undone the current item.</summary>
    public static SagaDecision MarkDone(DecisionContext context, DoneAttempt done)
    {
        var saga = context.Saga!;

        // A saga that is full drops its later results too. Otherwise the operator would have to mark each of the remaining items.
        var isFull = saga.LastError is { Code: SagaErrorCodes.TooLarge, Item: { } item } && saga.Round.IsItemInDoubt(item);
        if (isFull) saga = saga.WithLoop(saga.Step!, saga.LoopOf(saga.Step)! with { DropsResults = true });
        return Record(context.With(saga with { LastError = null }), [done], failures: []);
    }

    private static bool IsAwaited(DecisionContext context, SagaAttempt attempt)
        => SagaRounds.IsAwaited(context.Saga, context.Plan, attempt.Request);

    private static List<int> NewDoubts(DecisionContext context, IEnumerable<FailedAttempt> failures) =>
    [
        .. failures
            .Where(failed => IsAwaited(context, failed.Attempt))
            .Where(failed => SagaRequests.LeavesDoubt(context.Plan, failed) || MustKeepItsId(context.Plan, failed))
            .Select(failed => failed.Attempt.Item!.Value)
            .Where(item => !context.Saga!.Round.IsItemInDoubt(item)),
    ];

    /// <summary>
    /// Whether an item must count as in doubt because its service has redirected, and so may have executed it. Without a doubt, an
    /// operator's retry could give all items of the batch new request ids.
    /// </summary>
    private static bool MustKeepItsId(SagaPlan plan, FailedAttempt failed)
    {
        var canGetNewId = failed.Attempt.StageIn(plan) is SagaStage.AfterPivot or SagaStage.Undo;
        return canGetNewId && SagaNonces.IsRedirect(failed.Failure.Code);
    }

    private static StoredReplies StoreReplies(SagaState saga, List<DoneAttempt> done)
    {
        var loop = saga.LoopOf(saga.Step)!;
        var room = saga.BytesLeft();
        List<int> finished = [];
        List<int> tooLarge = [];
        foreach (var (attempt, reply) in done)
        {
            var item = attempt.Item!.Value;
            var status = reply.Unchanged ? ItemStatus.Unchanged : ItemStatus.Done;
            if (attempt.Undo)
            {
                loop = loop.With(item, ItemStatus.Undone);
            }
            else if (Fits(reply, room))
            {
                loop = loop.With(item, status).WithResult(item, reply.Result);
                room -= Encoding.UTF8.GetByteCount(reply.Result);
            }
            else if (loop.DropsResults || reply is { Result: CallOutcome.Done.NoResult, IsTooLarge: false })
            {
                loop = loop.With(item, status);
            }
            else
            {
                tooLarge.Add(item);
                continue;
            }

            finished.Add(item);
        }

        return new StoredReplies(loop, finished, tooLarge);
    }

    private static SagaDecision NextBatch(DecisionContext context, SagaState saga, SagaAttempt attempt)
    {
        var step = saga.Step!;
        var loop = saga.LoopOf(step)!;
        var isUndone = attempt.Undo && !SagaCompensation.HasWorkLeft(saga, context.Plan.Steps[attempt.Step]);
        if (isUndone) return SagaCompensation.Advance(context, saga, attempt);

        var next = context.NewRound(saga);
        if (attempt.Undo) return Continue(context, next);
        if (loop.Statuses.Length < loop.Count) return Continue(context, next.WithLoop(step, loop.OpenBatch()));

        var result = new SagaResult(step, new JsonText(loop.ResultsAsJson()));
        var ended = next.WithLoop(step, loop with { Results = [] });
        return Continue(context, SagaProgress.AddResult(context, ended, result, attempt.Number));
    }

    private static SagaDecision Continue(DecisionContext context, SagaState saga) => saga.Direction == SagaDirection.Forward
        ? SagaProgress.Arrive(context, saga, DueChange.Keep)
        : context.Continue(saga, DueChange.Keep);

    /// <summary>Whether a result can be stored in so many bytes, and inside of an array.</summary>
    public static bool Fits(CallOutcome.Done reply, int room)
    {
        if (reply.IsTooLarge) return false;
        return Encoding.UTF8.GetByteCount(reply.Result) <= room && IsNestable(reply.Result);
    }

    private static bool IsNestable(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Nestable);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <param name="Loop">The loop with the replies.</param>
    /// <param name="Finished">The items that are no longer open.</param>
    /// <param name="TooLarge">The items that stay open, because their result does not fit.</param>
    private sealed record StoredReplies(SagaLoop Loop, List<int> Finished, List<int> TooLarge);
}

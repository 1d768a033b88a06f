using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Keeps the books of a loop: its list, and the status and result of each item. What follows a failure is decided as for any step, by
/// <see cref="SagaStepMachine.Failed"/>. steps.md has the safety argument.
/// </summary>
internal static class SagaLoopMachine
{
    // The array of all results adds a level, and so does the object that shows it to callers.
    private static readonly JsonDocumentOptions Nestable = new() { MaxDepth = ActorsJson.DepthMax - 2 };

    /// <summary>Stores the list, and opens its first batch. A list that is already stored stays as it is.</summary>
    public static SagaDecision Start(
        RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, ImmutableArray<LoopItem> items, Moment now)
    {
        var turn = new SagaTurn(image, plan, now);
        if (!IsAwaited(turn, attempt)) return turn.Ignore();

        var step = plan.Steps[attempt.Step];
        var saga = image.State!.WithLoop(step.Name, SagaLoop.Of(items, step.Parallelism!.Value));
        if (saga.CheckSize() is not { } full) return NextBatch(turn, saga, attempt);

        var failure = new CallOutcome.Failed(FailureKind.Invalid, SagaErrorCodes.TooLarge, $"The list does not fit. {full.Detail}");
        return SagaStepMachine.Failed(image, plan, [new FailedAttempt(attempt, failure)], jitter: 0, now);
    }

    /// <summary>
    /// Stores in one write which items of the batch were done or undone, and which of the others are in doubt. If none is left, the same
    /// write opens the next batch, or moves on to the next step.
    /// </summary>
    public static SagaDecision Record(
        RecordImage<SagaState> image, SagaPlan plan, IEnumerable<DoneAttempt> replies, IEnumerable<FailedAttempt> failures, Moment now)
    {
        var turn = new SagaTurn(image, plan, now);
        var done = replies.Where(item => SagaTable.Decide(image.State, plan, item.Attempt, item.Reply) == SagaMove.Advance).ToList();
        var newDoubts = NewDoubts(turn, failures);
        if (done.Count == 0 && newDoubts.Count == 0) return turn.Ignore();

        var before = image.State!;
        var stored = StoreReplies(before, done);
        var saga = before.WithLoop(before.Step!, stored.Loop) with
        {
            ItemsInDoubt = (before.ItemsInDoubt ?? []).Union(newDoubts).Union(stored.TooLarge).Except(stored.Finished),
        };
        if (stored.Finished.Count == SagaLoops.Batch(before).Length) return NextBatch(turn, saga, done[0].Attempt);
        if (stored.TooLarge is [var tooLarge, ..]) return turn.Stuck(saga, ExplainTooLarge(saga, tooLarge));

        if (stored.Finished.Count > 0) saga = turn.NewVersion(saga) with { TakeOvers = 0 };
        if (saga.LastError?.Item is { } failed && stored.Finished.Contains(failed)) saga = saga with { LastError = null };
        return Continue(turn, saga);
    }

    /// <summary>An operator has done or undone the current item.</summary>
    public static SagaDecision MarkDone(RecordImage<SagaState> image, SagaPlan plan, DoneAttempt done, Moment now)
    {
        var saga = image.State!;

        // Otherwise the operator would have to mark each of the remaining items too.
        var isFull = saga.LastError is { Code: SagaErrorCodes.TooLarge, Item: { } item } && SagaRequests.IsItemInDoubt(saga, item);
        if (isFull) saga = saga.WithLoop(saga.Step!, saga.LoopOf(saga.Step)! with { DropsResults = true });
        return Record(image with { State = saga with { LastError = null } }, plan, [done], failures: [], now);
    }

    private static bool IsAwaited(SagaTurn turn, SagaAttempt attempt)
        => SagaRounds.IsAwaited(turn.Image.State, turn.Plan, attempt);

    private static List<int> NewDoubts(SagaTurn turn, IEnumerable<FailedAttempt> failures) =>
    [
        .. failures
            .Where(failed => IsAwaited(turn, failed.Attempt))
            .Where(failed => SagaRequests.LeavesDoubt(turn.Plan, failed) || MustKeepItsId(turn.Plan, failed))
            .Select(failed => failed.Attempt.Item!.Value)
            .Where(item => !SagaRequests.IsItemInDoubt(turn.Image.State!, item)),
    ];

    /// <summary>An operator's retry can give all items of the batch new request ids, unless one of them is in doubt.</summary>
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

    private static SagaDecision NextBatch(SagaTurn turn, SagaState saga, SagaAttempt attempt)
    {
        var step = saga.Step!;
        var loop = saga.LoopOf(step)!;
        if (attempt.Undo && !loop.HasItemsToUndo()) return SagaCompensation.Advance(turn, saga, attempt);

        var next = turn.NewRound(saga);
        if (attempt.Undo) return Continue(turn, next);
        if (loop.Statuses.Length < loop.Count) return Continue(turn, next.WithLoop(step, loop.OpenBatch()));

        var result = new SagaResult(step, new JsonText(loop.ResultsAsJson()));
        var ended = next.WithLoop(step, loop with { Results = [] });
        return Continue(turn, SagaProgress.AddResult(turn, ended, result, attempt.Number));
    }

    private static SagaDecision Continue(SagaTurn turn, SagaState saga) => saga.Direction == SagaDirection.Forward
        ? SagaProgress.Arrive(turn, saga, DueChange.Keep)
        : turn.Continue(saga, DueChange.Keep);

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

    private static SagaError ExplainTooLarge(SagaState saga, int item)
    {
        var detail = $"Item {item} was done, but its result does not fit into the saga's record. "
            + "Mark it as done to continue without the results that do not fit. Before the pivot, you can also cancel the saga.";
        return new SagaError(saga.Step, SagaErrorCodes.TooLarge, detail) { Item = item };
    }

    /// <param name="Loop">The loop with the replies.</param>
    /// <param name="Finished">The items that are no longer open.</param>
    /// <param name="TooLarge">The items that stay open, because their result does not fit.</param>
    private sealed record StoredReplies(SagaLoop Loop, List<int> Finished, List<int> TooLarge);
}

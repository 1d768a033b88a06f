using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Decides how a loop starts, and what the outcomes of its items do to a saga. Pure. <see cref="SagaStepMachine.Failed"/> decides what
/// follows a failure, as for any step. The README has the safety argument.
/// </summary>
internal static class SagaLoopMachine
{
    // The array of all results adds a level, and so does the object that shows it to callers.
    private static readonly JsonDocumentOptions Nestable = new() { MaxDepth = ActorsJson.DepthMax - 2 };

    /// <summary>Stores the list, and opens its first batch. A list that is already stored stays as it is.</summary>
    public static Decision<SagaState, SagaOutcome> Start(
        RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, ImmutableArray<LoopItem> items, Moment now)
    {
        if (!SagaPath.IsAt(image.State, plan, attempt)) return SagaStepMachine.Ignore(image, plan);
        var step = plan.Steps[attempt.Step];
        var state = image.State!.WithLoop(step.Name, SagaLoop.Of(items, step.Parallelism!.Value));
        if (state.CheckSize() is not { } full) return NextBatch(image, state, plan, attempt, now);

        var detail = $"The list does not fit. {full.Detail}";
        var failure = new SagaFailure(SagaErrorCodes.TooLarge, detail, MayHaveRun: false, Retryable: false);
        return SagaStepMachine.Failed(image, plan, [new FailedAttempt(attempt, failure)], jitter: 0, now);
    }

    /// <summary>
    /// Stores in one write which items of the batch were done or undone, and which of the others are in doubt. If none is left, the same
    /// write opens the next batch, or moves on to the next step.
    /// </summary>
    public static Decision<SagaState, SagaOutcome> Record(
        RecordImage<SagaState> image, SagaPlan plan, IEnumerable<DoneAttempt> replies, IEnumerable<FailedAttempt> failures, Moment now)
    {
        var done = replies.Where(one => SagaPath.IsAt(image.State, plan, one.Attempt)).ToList();
        var doubted = failures
            .Where(one => SagaPath.IsAt(image.State, plan, one.Attempt) && LeavesDoubt(plan, one))
            .Select(one => one.Attempt.Item!.Value)
            .Where(item => !image.State!.IsInDoubt(item))
            .ToList();
        if (done.Count == 0 && doubted.Count == 0) return SagaStepMachine.Ignore(image, plan);

        var before = image.State!;
        var (loop, tooLarge) = Apply(before, done);
        var finished = done.Select(one => one.Attempt.Item!.Value).Except(tooLarge).ToList();
        var state = before.WithLoop(before.Step!, loop) with
        {
            ItemsInDoubt = (before.ItemsInDoubt ?? []).Union(doubted).Union(tooLarge).Except(finished),
        };
        if (finished.Count == SagaLoops.Batch(before).Length) return NextBatch(image, state, plan, done[0].Attempt, now);
        if (tooLarge is [var item, ..]) return SagaDecisions.Stuck(image, state, TooLarge(state, item), now);
        if (finished.Count > 0) state = state with { TakeOvers = 0, UpdatedAt = now.Utc, Version = image.VersionAfter() };
        if (state.LastError?.Item is { } failed && finished.Contains(failed)) state = state with { LastError = null };
        return Continue(image, state, plan, now);
    }

    /// <summary>Prepares a saga for an operator's "mark-done" of its current item.</summary>
    public static SagaState BeforeMarkDone(SagaState state)
    {
        // Otherwise the operator would have to mark each of the remaining items too.
        var isFull = state.LastError is { Code: SagaErrorCodes.TooLarge, Item: { } item } && state.IsInDoubt(item);
        if (isFull) state = state.WithLoop(state.Step!, state.LoopOf(state.Step)! with { DropsResults = true });
        return state with { LastError = null };
    }

    /// <summary>An operator's retry can give all items of the batch new request ids, unless one of them is in doubt.</summary>
    private static bool LeavesDoubt(SagaPlan plan, FailedAttempt one)
    {
        var canBeRenewed = one.Attempt.Undo || one.Attempt.Step > plan.Pivot;
        return one.MayHaveRun || (canBeRenewed && SagaNonces.IsRedirect(one.Failure.Code));
    }

    /// <summary>Returns the loop with the replies, and the items that stay open because their result does not fit.</summary>
    private static (SagaLoop Loop, List<int> TooLarge) Apply(SagaState state, List<DoneAttempt> done)
    {
        var loop = state.LoopOf(state.Step)!;
        var room = state.BytesLeft();
        List<int> tooLarge = [];
        foreach (var (attempt, reply, isTooLarge) in done)
        {
            var item = attempt.Item!.Value;
            var bytes = Encoding.UTF8.GetByteCount(reply.Body);
            var status = reply.Unchanged ? ItemStatus.Unchanged : ItemStatus.Done;
            if (attempt.Undo)
            {
                loop = loop.With(item, ItemStatus.Undone);
            }
            else if (!isTooLarge && bytes <= room && IsNestable(reply.Body))
            {
                loop = loop.With(item, status).WithResult(item, reply.Body);
                room -= bytes;
            }
            else if ((!isTooLarge && reply.Body == "null") || loop.DropsResults)
            {
                loop = loop.With(item, status);
            }
            else
            {
                tooLarge.Add(item);
            }
        }

        return (loop, tooLarge);
    }

    private static Decision<SagaState, SagaOutcome> NextBatch(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, SagaAttempt attempt, Moment now)
    {
        var step = state.Step!;
        var loop = state.LoopOf(step)!;
        var next = SagaStepMachine.Progress(state, image, now);
        if (attempt.Undo)
        {
            if (loop.HasItemsToUndo()) return Continue(image, next, plan, now);
            return SagaStepMachine.Undone(image with { State = state }, plan, attempt, now);
        }

        if (loop.Statuses.Length < loop.Count) return Continue(image, next.WithLoop(step, loop.OpenBatch()), plan, now);
        var result = new SagaResult(step, new JsonText(loop.ResultsAsJson()));
        var ended = next.WithLoop(step, loop with { Results = [] });
        return Continue(image, SagaStepMachine.Move(ended, plan, result, attempt.Number, now), plan, now);
    }

    private static Decision<SagaState, SagaOutcome> Continue(RecordImage<SagaState> image, SagaState state, SagaPlan plan, Moment now)
        => state.Direction == SagaDirection.Forward
            ? SagaWaits.Arrive(image, state, plan, DueChange.Keep, now)
            : SagaDecisions.Write(image, state, SagaPath.Next(state, plan), DueChange.Keep);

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

    private static SagaError TooLarge(SagaState state, int item)
    {
        var detail = $"Item {item} was done, but its result does not fit into the saga's record. "
            + "Mark it as done to continue without the results that do not fit. Before the pivot, you can also cancel the saga.";
        return new SagaError(state.Step, SagaErrorCodes.TooLarge, detail) { Item = item };
    }
}

/// <summary>An attempt that was executed.</summary>
/// <param name="Attempt">The attempt.</param>
/// <param name="Reply">Its reply.</param>
/// <param name="IsTooLarge">Whether the reply has lost its body, because that does not fit into the saga's record.</param>
internal sealed record DoneAttempt(SagaAttempt Attempt, CommandReply.Done Reply, bool IsTooLarge = false);

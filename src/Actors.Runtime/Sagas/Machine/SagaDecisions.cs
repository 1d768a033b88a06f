using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>The decisions that several commands share.</summary>
internal static class SagaDecisions
{
    internal static Decision<SagaState, SagaOutcome> Keep(RecordImage<SagaState> image, SagaAction action)
        => Decide.Keep<SagaState, SagaOutcome>(new SagaOutcome(image, action));

    internal static Decision<SagaState, SagaOutcome> Refuse(RecordImage<SagaState> image, Refusal refusal)
        => Decide.Keep<SagaState, SagaOutcome>(new SagaOutcome(image, SagaAction.None.Instance) { Refusal = refusal });

    internal static Decision<SagaState, SagaOutcome> Write(
        RecordImage<SagaState> image, SagaState next, SagaAction action, DueChange due, string? @event = null)
        => Decide.Write(
            next,
            new SagaOutcome(image.After(next), action),
            @event is null ? [] : [EventOf(@event, next)],
            due);

    internal static RecordEvent EventOf(string type, SagaState state)
        => new(type, new SagaChanged(WireNames.Of(state.Status), state.Step, state.LastError ?? state.Cause));

    /// <summary>Ends the saga with a final status. Its event is named after the status, such as "saga-completed".</summary>
    internal static Decision<SagaState, SagaOutcome> End(RecordImage<SagaState> image, SagaState state, SagaStatus status, SagaPlan? plan)
    {
        var ended = SagaLoops.DropLists(state) with { Status = status, DeadlineAt = null };
        return Write(image, ended, SagaAction.None.Instance, DueAfterEnd(plan), $"saga-{WireNames.Of(status)}");
    }

    /// <summary>Begins to compensate: decides which steps are undone. A saga with nothing to undo is compensated at once.</summary>
    internal static Decision<SagaState, SagaOutcome> Compensate(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, SagaError cause, IEnumerable<int> inDoubt, DueChange due, Moment now)
        => BeginUndo(image, SagaLoops.TurnBack(state, plan, inDoubt), plan, cause, inDoubt, due, now);

    private static Decision<SagaState, SagaOutcome> BeginUndo(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, SagaError cause, IEnumerable<int> inDoubt, DueChange due, Moment now)
    {
        var undo = SagaPath.UndoList(state, plan, inDoubt);
        var next = state with
        {
            Direction = SagaDirection.Backward,
            Status = SagaStatus.Compensating,
            Step = undo.IsEmpty ? null : undo[0],
            Undo = undo,
            Undone = 0,
            Attempts = 0,
            InDoubt = false,
            CallSince = undo is [var first, ..] && SagaPath.WasInDoubt(state, SagaPath.StepOf(plan, first)) ? state.CallSince : now.Utc,
            InProgressSince = null,
            DeadlineAt = null,
            Cause = cause,
            LastError = null,
            TakeOvers = 0,
            RetryAt = null,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
        };
        return undo.IsEmpty
            ? End(image, next, SagaStatus.Compensated, plan)
            : Write(image, next, SagaPath.Next(next, plan), due, "saga-compensating");
    }

    /// <summary>The saga compensates because its deadline has passed.</summary>
    internal static Decision<SagaState, SagaOutcome> MissDeadline(RecordImage<SagaState> image, SagaState state, SagaPlan plan, DueChange due, Moment now)
    {
        var cause = new SagaError(state.Step, SagaErrorCodes.Deadline, $"The saga's deadline, {state.DeadlineAt - state.StartedAt} after its start, has passed.");
        return Compensate(image, state.AddHistory(now, "deadline", "accepted", state.Step), plan, cause, state.InDoubt ? SagaPath.Open(state, plan) : [], due, now);
    }

    internal static Decision<SagaState, SagaOutcome> Stuck(RecordImage<SagaState> image, SagaState state, SagaError error, Moment now)
    {
        var op = state.Direction == SagaDirection.Forward ? "do" : "undo";
        var next = state.AddHistory(now, op, "stuck", error.Step, state.Attempts, error.Code, error.Detail, item: error.Item) with
        {
            Status = SagaStatus.Stuck,
            Step = error.Step,
            LastError = error,
            RetryAt = null,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
        };
        return Write(image, next, SagaAction.None.Instance, DueChange.Never, "saga-stuck");
    }

    /// <summary>When a saga with a stored delay is due: at the end of the delay, or at its deadline if that is earlier.</summary>
    internal static DueChange DueAfterDelay(SagaState state, Moment now)
    {
        var at = state.DeadlineAt < state.RetryAt ? state.DeadlineAt.Value : state.RetryAt!.Value;
        return DueChange.In(at > now.Utc ? at - now.Utc : TimeSpan.Zero);
    }

    /// <summary>When a saga that has ended is due for deletion; see <see cref="SagaMachine.Expire"/>.</summary>
    internal static DueChange DueAfterEnd(SagaPlan? plan)
        => plan is { Retention: null } ? DueChange.Never : DueChange.In(plan?.Retention ?? TimeSpan.FromDays(1));

    internal static Refusal NotFound() => new(ActorsErrorCode.NotFound, "The saga does not exist. Start it first.");

    internal static Refusal Conflict(SagaState state, string rule)
        => new Refusal(ActorsErrorCode.SagaActionConflict, $"The saga is {WireNames.Of(state.Status)}. {rule}").With("sagaStatus", WireNames.Of(state.Status));

    internal static Refusal PlanMissing(SagaState state) => new(
        ActorsErrorCode.SagaActionConflict,
        $"This build does not have the steps that the saga was started with ('{state.Definition}' version {state.DefinitionVersion}). "
        + "Use a build that has them, or terminate the saga.");

    /// <summary>The data of a saga's events.</summary>
    internal record SagaChanged(string Status, string? Step, SagaError? Error);

    /// <summary>The data of the events of operators' actions.</summary>
    internal sealed record SagaActed(string Status, string? Step, SagaError? Error, string? Reason) : SagaChanged(Status, Step, Error);
}

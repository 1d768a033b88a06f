using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides the local steps: those that emit an event, fail the saga, or compute the time of a wait. They send nothing.</summary>
internal static class SagaLocalMachine
{
    /// <summary>Whether the saga's driver is at such a step, and has the locks around it.</summary>
    public static bool IsDue(SagaState? saga, SagaPlan plan, long epoch)
    {
        if (saga.Phase() != SagaPhase.Calling || saga!.Direction != SagaDirection.Forward) return false;
        var step = plan.Steps[saga.Cursor];
        var isLocal = step.IsLocal || (step.HasComputedTime && saga.WaitTime is null);
        return isLocal && SagaHolds.FindMissing(saga, plan, epoch) is null;
    }

    /// <summary>Nothing was sent, so no earlier attempt is in doubt.</summary>
    public static SagaAttempt AttemptOf(SagaState saga) => new(saga.Cursor, Undo: false, Number: 1, InDoubt: false);

    public static SagaDecision Pass(SagaTurn turn)
        => SagaStepMachine.Done(turn.Image, turn.Plan, AttemptOf(turn.Image.State!), new(CallOutcome.Done.NoResult), turn.Now);

    /// <summary>The event is in the write that moves the cursor past its step, so it is committed once.</summary>
    public static SagaDecision Emit(SagaTurn turn, string type, object data)
    {
        var passed = Pass(turn);
        var saga = turn.Image.State!;
        var emitted = new RecordEvent(type, data) { Trace = saga.Trace, Chain = saga.Chain?.OfEvents() };
        return passed with { Events = [emitted, .. passed.Events] };
    }

    public static SagaDecision Fail(SagaTurn turn, CallOutcome.Failed failure)
        => SagaStepMachine.Failed(turn.Image, turn.Plan, [new FailedAttempt(AttemptOf(turn.Image.State!), failure)], jitter: 0, turn.Now);

    /// <summary>Stores the length of the wait, and begins it.</summary>
    public static SagaDecision Wait(SagaTurn turn, SagaTime time)
    {
        var saga = turn.Image.State!;
        if (time.Validate(saga.StartedAt, turn.Now.Utc) is { } fault)
        {
            return Fail(turn, new CallOutcome.Failed(FailureKind.Invalid, SagaErrorCodes.InvalidTime, $"The time of the step {fault}"));
        }

        var length = time.LengthFrom(saga.CallSince);
        if (length > TimeSpan.Zero) return SagaProgress.Arrive(turn, saga with { WaitTime = length }, DueChange.Keep);
        if (time.Date is { } date)
        {
            var detail = $"The date {SagaTime.Format(date)} has passed, so the saga does not wait.";
            saga = saga.AddHistory(turn.Now, "do", "accepted", saga.Step, code: SagaErrorCodes.TimePassed, detail: detail);
        }

        // The driver ends the wait, without a sweep in between.
        return turn.Continue(saga with { WaitTime = TimeSpan.Zero }, DueChange.Keep);
    }
}

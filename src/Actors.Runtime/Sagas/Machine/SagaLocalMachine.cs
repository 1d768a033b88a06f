using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides the local steps: those that emit an event, fail the saga, or compute the time of a wait. They send nothing.</summary>
internal static class SagaLocalMachine
{
    /// <summary>Whether the saga's driver is at a local step, and has the locks around it.</summary>
    public static bool IsDue(SagaState? saga, SagaPlan plan, long epoch)
    {
        if (saga.Phase() != SagaPhase.Calling || saga!.Direction != SagaDirection.Forward) return false;
        var step = plan.Steps[saga.Cursor];
        var isLocal = step.IsLocal || (step.HasComputedTime && saga.WaitTime is null);
        return isLocal && SagaHolds.FindMissing(saga, plan, epoch) is null;
    }

    /// <summary>Returns the attempt of the local step at the cursor. It is never in doubt, because such a step sends nothing.</summary>
    public static SagaAttempt AttemptOf(SagaState saga) => new(saga.Cursor, Undo: false, Number: 1, InDoubt: false);

    public static SagaDecision Pass(DecisionContext context)
        => SagaStepMachine.Done(context, AttemptOf(context.Saga!), new(CallOutcome.Done.NoResult));

    /// <summary>Adds the step's event to the write that moves the cursor past the step, so that it is committed once.</summary>
    public static SagaDecision Emit(DecisionContext context, string type, object data)
    {
        var passed = Pass(context);
        var saga = context.Saga!;
        var emitted = new RecordEvent(type, data) { Metadata = saga.Metadata, Chain = saga.Chain?.OfEvents() };
        return passed with { Events = [emitted, .. passed.Events] };
    }

    public static SagaDecision Fail(DecisionContext context, CallOutcome.Failed failure)
    {
        var failed = new FailedAttempt(AttemptOf(context.Saga!), failure);
        var decision = SagaStepMachine.Failed(context, [failed], jitter: 0);
        return decision with { Reply = decision.Reply with { FailedLocalStep = failed } };
    }

    /// <summary>Stores the length of the wait, and begins it.</summary>
    public static SagaDecision Wait(DecisionContext context, SagaTime time)
    {
        var saga = context.Saga!;
        if (time.Validate(saga.StartedAt, context.Now.Utc) is { } fault)
        {
            var detail = $"The time of the step {fault}";
            return Fail(context, new CallOutcome.Failed(FailureKind.Invalid, SagaErrorCodes.InvalidTime, detail));
        }

        var length = time.LengthFrom(saga.CallSince);
        if (length > TimeSpan.Zero) return SagaProgress.Arrive(context, saga with { WaitTime = length }, DueChange.Keep);
        if (time.Date is { } date)
        {
            var detail = $"The date {SagaTime.Format(date)} has passed, so the saga does not wait.";
            saga = saga.AddHistory(context.Now, "do", "accepted", saga.Step, code: SagaErrorCodes.TimePassed, detail: detail);
        }

        // The wait is over already, so the driver ends it at once, and no sweeper is needed.
        return context.Continue(saga with { WaitTime = TimeSpan.Zero }, DueChange.Keep);
    }
}

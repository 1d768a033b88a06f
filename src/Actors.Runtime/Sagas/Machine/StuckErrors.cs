using System.Globalization;

namespace Actors.Sagas;

/// <summary>Makes the errors of stuck sagas. Each tells an operator what has happened, and which actions can help.</summary>
internal static class StuckErrors
{
    private const string Remedies = "Compare it with the records of its services. "
        + "Then use 'retry' to let it go on, 'compensate' to undo the steps that it knows, or 'terminate' if it has ended. "
        + "Its later requests can differ from the lost ones if queries or signals now tell it something else.";

    public static SagaError Poison(SagaState saga) => new(
        saga.Step,
        SagaErrorCodes.Poison,
        $"{saga.TakeOvers} processes ended while they executed this step. Find out why they ended, then retry the saga.");

    public static SagaError LockBroken(SagaState saga, string name) => new(
        saga.Step,
        SagaErrorCodes.LockBroken,
        $"The lock '{name}' was broken, so others can have changed what it protects. "
        + "After 'retry' or 'cancel', the saga waits for the lock again before it does or undoes a step that needs it.");

    public static SagaError ResultTooLarge(string step, int? item)
    {
        if (item is null) return new SagaError(step, SagaErrorCodes.TooLarge, SagaState.DataTooLarge.Detail);
        var detail = $"Item {item} was done, but its result does not fit into the saga's record. "
            + "Mark it as done to continue without the results that do not fit. Before the pivot, you can also cancel the saga.";
        return new SagaError(step, SagaErrorCodes.TooLarge, detail) { Item = item };
    }

    public static SagaError RowTooLarge(string step, string reason)
        => new(step, SagaErrorCodes.TooLarge, $"The result of the step cannot be stored: {reason}");

    public static SagaError KeyTaken(SagaState saga, string step) => new(
        saga.Step,
        SagaErrorCodes.KeyTaken,
        $"The service has answered the key of '{step}' before, for a saga that a restore has lost or for another one. "
        + "Use 'retry' to undo that step, or 'mark-done' to skip its undo.");

    /// <summary>Makes the error of a restored saga that would compensate because of a failed attempt.</summary>
    public static SagaError MayHaveGoneFurther(SagaState saga, SagaError cause)
    {
        // A retry cannot get past an expired doubt, and that error says what can.
        return cause.Code == SagaErrorCodes.DoubtExpired ? cause : MayHaveGoneFurther(saga, cause.Code);
    }

    /// <summary>Makes the error of a restored saga that would compensate, and would then miss the steps of the lost time.</summary>
    public static SagaError MayHaveGoneFurther(SagaState saga, string cause)
        => Restored(saga, $"The saga would compensate ({cause}), but it may have done further steps in the lost time. {Remedies}");

    public static SagaError NeedsReview(SagaState saga)
        => Restored(saga, $"The saga may have done or undone steps in the lost time. {Remedies}");

    public static SagaError MayHaveRunBeforeSignal(SagaState saga, SagaPlanStep step) => Restored(
        saga,
        $"The signal '{step.Until}' has arrived, but the step may have been executed in the lost time. "
        + $"If it was, use 'mark-done'. If not, use 'retry' with notExecuted '{step.Name}'.");

    private static SagaError Restored(SagaState saga, string detail)
    {
        var time = saga.Recovery!.EndOfLostTime().UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        return new SagaError(saga.Step, SagaErrorCodes.Restored, $"The store was restored at {time} UTC. {detail}");
    }
}

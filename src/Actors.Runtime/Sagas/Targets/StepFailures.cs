using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>The failures of attempts that have no reply: the call threw an exception, or it was not made.</summary>
internal static class StepFailures
{
    private const int DetailLengthMax = 500;

    internal static CallOutcome.Failed Of(Exception exception, SagaPlanStep step) => exception switch
    {
        RecordFaultException { Code: ActorsErrorCode.Fenced or ActorsErrorCode.RowHeld or ActorsErrorCode.Overloaded } fault
            => Create(FailureKind.Transient, WireNames.Of(fault.Code), fault.Message),

        // A method reads results while it runs, and may have had an effect before.
        SagaDataException => NeedsBuild(FailureKind.NeedsBuildMidway, SagaErrorCodes.Unreadable, exception.Message),
        TimeoutException => Create(
            FailureKind.Unanswered,
            SagaErrorCodes.Timeout,
            $"There was no reply within {step.Timeout.TotalSeconds} s. It is unknown whether the command was executed."),
        _ => Create(FailureKind.Unanswered, SagaErrorCodes.CallFailed, $"{exception.GetType().Name}: {exception.Message}"),
    };

    /// <summary>The definition's code has thrown while it made a command or a list.</summary>
    internal static CallOutcome.Failed OfDefinition(Exception exception, SagaBlueprint blueprint, bool inDoubt) => exception switch
    {
        SagaDataException => NeedsBuild(FailureKind.NeedsBuild, SagaErrorCodes.Unreadable, exception.Message),
        LoopListException list => CannotBeMade(list.Code, list.Message, inDoubt),
        _ when blueprint is JsonBlueprint => CannotBeMade(SagaErrorCodes.DefinitionFailed, exception.Message, inDoubt),
        _ => CannotBeMade(SagaErrorCodes.DefinitionFailed, $"{exception.GetType().Name}: {exception.Message}", inDoubt),
    };

    /// <summary>There is no valid request. One in doubt stays in doubt: another build may have sent it.</summary>
    internal static CallOutcome.Failed CannotBeMade(string code, string detail, bool inDoubt)
        => Create(inDoubt ? FailureKind.Undecidable : FailureKind.Invalid, code, detail);

    internal static CallOutcome.Failed NoSignal(SagaPlanStep step)
        => Create(FailureKind.Refused, SagaErrorCodes.NoSignal, $"The signal '{step.Name}' did not arrive within {step.Timeout}.");

    internal static CallOutcome.Failed Expired(SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt)
    {
        var call = NameRequestsInDoubt(step, attempt, undoesDoubt);
        var detail = $"It was unknown for more than {StepCall.DoubtMax.TotalDays} days whether {call} was executed, "
            + "and its target no longer has the receipt. Make sure that it was not executed, or undo it manually. Then retry the saga.";
        return Create(FailureKind.Undecidable, SagaErrorCodes.DoubtExpired, detail);
    }

    internal static CallOutcome.Failed NeedsBuild(FailureKind kind, string code, string detail)
        => Create(kind, code, $"{detail} The saga continues when a build that can execute it is deployed.");

    internal static CallOutcome.Failed Create(FailureKind kind, string code, string detail)
        => new(kind, code, detail.Length <= DetailLengthMax ? detail : detail[..DetailLengthMax]);

    private static string NameRequestsInDoubt(SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt)
    {
        var isItem = attempt.Item is not null;
        var isUndoInDoubt = attempt.Undo && !undoesDoubt;
        if (isUndoInDoubt && isItem) return $"the undo of any item in the current batch of '{step.Name}'";
        if (isUndoInDoubt) return $"the undo of '{step.Name}'";
        if (isItem) return $"any item of '{step.Name}' that has no result";
        if (!attempt.Undo && step.Group is not null) return $"any step of '{step.Group}' that has no result";
        return $"'{step.Name}'";
    }
}

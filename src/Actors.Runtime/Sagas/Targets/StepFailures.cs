using Actors.Attempts;
using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Makes the failures of attempts that have no reply, because the call threw an exception or was not made.</summary>
internal static class StepFailures
{
    internal const string NotWanted = "The request was not sent, because the saga has changed.";

    private const string DecideCondition = "For this saga, use 'mark-done' with the result true or false.";

    internal static CallOutcome.Failed Of(Exception exception, SagaPlanStep step) => exception switch
    {
        StepMethodException method => Create(FailureKind.Unanswered, method.Code, method.Message),
        RecordFaultException { Code: ActorsErrorCode.Fenced or ActorsErrorCode.RowHeld or ActorsErrorCode.Overloaded } fault
            => Create(FailureKind.Transient, WireNames.Of(fault.Code), fault.Message),

        // Nothing was sent to the handler, and a key or a repair can let a later attempt succeed.
        RecordFaultException { IsUnreadable: true } fault => Create(FailureKind.Transient, WireNames.Of(fault.Code), fault.Message),

        StepTargetException { IsMissing: true } => NeedsBuild(FailureKind.NeedsBuild, SagaErrorCodes.TargetMissing, exception.Message),
        StepTargetException => Create(FailureKind.Transient, WireNames.Of(ActorsErrorCode.Unavailable), exception.Message),

        // A method reads earlier results while it runs. So it may have had an effect before it met one that this build cannot read.
        SagaDataException => NeedsBuild(FailureKind.NeedsBuildMidway, SagaErrorCodes.Unreadable, exception.Message),
        MissingResultException missing
            => Create(FailureKind.Unanswered, SagaErrorCodes.CallFailed, missing.Message) with { MissingResult = missing.Step },
        TimeoutException => Create(
            FailureKind.Unanswered,
            SagaErrorCodes.Timeout,
            $"There was no reply within {step.Timeout.TotalSeconds} s. It is unknown whether the command was executed."),
        _ => Create(FailureKind.Unanswered, SagaErrorCodes.CallFailed, $"{exception.GetType().Name}: {exception.Message}"),
    };

    /// <summary>Makes the failure for an exception that the definition's code has thrown while it made a command or a list.</summary>
    internal static CallOutcome.Failed OfDefinition(Exception exception, SagaBlueprint blueprint, bool inDoubt) => exception switch
    {
        _ when exception.Unwrap() != exception => OfDefinition(exception.Unwrap(), blueprint, inDoubt),
        SagaDataException => NeedsBuild(FailureKind.NeedsBuild, SagaErrorCodes.Unreadable, exception.Message),

        // A condition compares values of different types. Earlier releases took those for unequal, so the saga asks an operator instead of
        // compensating after an upgrade.
        DefinitionException { IsAcrossTypes: true }
            => Create(FailureKind.NeedsOperator, SagaErrorCodes.DefinitionFailed, $"{exception.Message} {DecideCondition}"),
        LoopListException list => CannotBeMade(list.Code, list.Message, inDoubt),
        MissingResultException missing
            => CannotBeMade(SagaErrorCodes.DefinitionFailed, missing.Message, inDoubt) with { MissingResult = missing.Step },
        _ when blueprint is JsonBlueprint => CannotBeMade(SagaErrorCodes.DefinitionFailed, exception.Message, inDoubt),
        _ => CannotBeMade(SagaErrorCodes.DefinitionFailed, $"{exception.GetType().Name}: {exception.Message}", inDoubt),
    };

    /// <summary>
    /// Makes the failure of a request that the definition cannot make. A request in doubt stays in doubt, because another build may have
    /// sent it.
    /// </summary>
    internal static CallOutcome.Failed CannotBeMade(string code, string detail, bool inDoubt)
        => Create(inDoubt ? FailureKind.Undecidable : FailureKind.Invalid, code, detail);

    internal static CallOutcome.Failed NoSignal(SagaPlanStep step, TimeSpan time) => Create(
        FailureKind.Refused, SagaErrorCodes.NoSignal, $"The signal '{string.Join("' or '", step.Signals)}' did not arrive within {time}.");

    /// <param name="step">The step.</param>
    /// <param name="attempt">The attempt that is not made.</param>
    /// <param name="undoesDoubt">Whether it is an undo whose step is in doubt.</param>
    /// <param name="keyLifetime">The lifetime that has passed; null if it is that of receipts.</param>
    /// <param name="isAssumed">Whether that lifetime is the default.</param>
    internal static CallOutcome.Failed Expired(
        SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt, TimeSpan? keyLifetime = null, bool isAssumed = false)
    {
        var call = NameRequestsInDoubt(step, attempt, undoesDoubt);
        var reason = keyLifetime is { } lifetime
            ? $"It is unknown whether {call} was executed, and that was too long ago for a key with a lifetime of {lifetime}."
            : $"It was unknown for more than {StepCall.DoubtMax.TotalDays} days whether {call} was executed, "
                + "and its target no longer has the receipt.";
        var advice = isAssumed ? " If the target remembers keys for longer, declare the step's KeyLifetime." : "";
        return Create(FailureKind.Undecidable, SagaErrorCodes.DoubtExpired, $"{reason} {AskOperator(step, undoesDoubt)}{advice}");
    }

    internal static CallOutcome.Failed Changed(SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt)
    {
        var call = NameRequestsInDoubt(step, attempt, undoesDoubt);
        var detail = $"It is unknown whether {call} was executed, and the request would now have another address, key or body. "
            + $"A retry repeats it once the earlier build, setting or input is back. {AskOperator(step, undoesDoubt)}";
        return Create(FailureKind.NeedsOperator, SagaErrorCodes.RequestChanged, detail);
    }

    /// <summary>Makes the outcome of a request that had not left when the saga was cancelled or paused, or got the step's signal.</summary>
    internal static CallOutcome.Failed Withdrawn() => Create(FailureKind.HeldBack, SagaErrorCodes.HeldBack, NotWanted);

    internal static CallOutcome.Failed NeedsBuild(FailureKind kind, string code, string detail)
        => Create(kind, code, $"{detail} The saga continues when a build that can execute it is deployed.");

    internal static CallOutcome.Failed Create(FailureKind kind, string code, string detail) => new(kind, code, MethodErrors.Cut(detail));

    private static string AskOperator(SagaPlanStep step, bool undoesDoubt)
    {
        var ifExecuted = undoesDoubt ? "undo it manually and use 'mark-done'" : "use 'mark-done'";
        return $"If you find at its target that it was executed, {ifExecuted}. If not, use 'retry' with notExecuted '{step.Name}'.";
    }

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

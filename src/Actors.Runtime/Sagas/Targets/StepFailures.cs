using System.Globalization;
using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Decides what a refusal or an exception says about a step: whether it may have run, and whether to try it again.</summary>
internal static class StepFailures
{
    private const int DetailLengthMax = 500;

    private const string NoRefusal = "An attempt may have been executed, so this does not count as a refusal. "
        + "If the response rules that out, declare it in the request's refused statuses or codes.";

    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromHours(1);

    internal static SagaFailure Of(Refusal refusal, StepCall call)
    {
        var (code, detail) = (CodeOf(refusal), refusal.Explanation);
        if (refusal.Code == ActorsErrorCode.OutcomeUnknown && refusal.Facts.ContainsKey(ServiceReply.NeedsOperatorFact))
        {
            return Create(code, detail, mayHaveRun: true, retryable: false) with { NeedsOperator = true };
        }

        // No compiler has checked a command in JSON. If it is invalid, the cause is its content, and another build would not help.
        var isWrong = refusal.Code == ActorsErrorCode.InvalidCommand && call.Blueprint is JsonBlueprint;
        if (refusal.Code.NeedsBuild() && !isWrong) return AwaitBuild(code, detail);
        var (mayHaveRun, retryable) = refusal.Code switch
        {
            ActorsErrorCode.OutcomeUnknown => (true, !refusal.Facts.ContainsKey(ServiceReply.FinalFact)),
            _ when !refusal.Code.Decides() => (false, true),

            // The definition's code returned different commands for one step. The first one was executed and must be undone.
            ActorsErrorCode.RequestIdReused => (true, false),

            // An earlier attempt was executed, and its reply is gone.
            ActorsErrorCode.Purged => (true, false),

            // The request did not get as far as the target's receipts, so this says nothing about earlier attempts.
            ActorsErrorCode.NotAllowed or ActorsErrorCode.AddressNotAllowed or ActorsErrorCode.InvalidCommand
                => (HasDoubt(call), call.RetriedCodes.Contains(code)),
            _ => (false, call.RetriedCodes.Contains(code)),
        };
        if (mayHaveRun && IsExpected(code, call)) detail = $"{NoRefusal} {detail}";
        return Create(code, detail, mayHaveRun, retryable) with
        {
            RetryAfter = RetryAfter(refusal),
            IsRefusal = refusal.Code.Decides() && !mayHaveRun && !retryable,
        };
    }

    internal static SagaFailure Of(Exception exception, SagaPlanStep step) => exception switch
    {
        RecordFaultException { Code: ActorsErrorCode.Fenced or ActorsErrorCode.RowHeld or ActorsErrorCode.Overloaded } fault
            => Create(WireNames.Of(fault.Code), fault.Message, mayHaveRun: false, retryable: true),

        // A method reads results while it runs, and may have had an effect before.
        SagaDataException => AwaitBuild(SagaErrorCodes.Unreadable, exception.Message) with { MayHaveRun = true },
        TimeoutException => Create(
            SagaErrorCodes.Timeout,
            $"There was no reply within {step.Timeout.TotalSeconds} s. It is unknown whether the command was executed.",
            mayHaveRun: true,
            retryable: true),
        _ => Create(SagaErrorCodes.CallFailed, $"{exception.GetType().Name}: {exception.Message}", mayHaveRun: true, retryable: true),
    };

    internal static SagaFailure OfDefinition(string detail, StepCall call)
        => Create(SagaErrorCodes.DefinitionFailed, detail, call.Attempt.InDoubt, retryable: false);

    internal static SagaFailure OfDefinition(Exception exception, SagaBlueprint blueprint, bool inDoubt)
    {
        if (exception is SagaDataException) return AwaitBuild(SagaErrorCodes.Unreadable, exception.Message);
        if (exception is LoopListException list) return Create(list.Code, list.Message, inDoubt, retryable: false);

        var detail = blueprint is JsonBlueprint ? exception.Message : $"{exception.GetType().Name}: {exception.Message}";
        return Create(SagaErrorCodes.DefinitionFailed, detail, inDoubt, retryable: false);
    }

    internal static SagaFailure OfKey(string detail, StepCall call)
        => Create(SagaErrorCodes.InvalidKey, detail, call.Attempt.InDoubt, retryable: false);

    internal static SagaFailure NoSignal(SagaPlanStep step)
    {
        var detail = $"The signal '{step.Name}' did not arrive within {step.Timeout}.";
        return Create(SagaErrorCodes.NoSignal, detail, mayHaveRun: false, retryable: false) with { IsRefusal = true };
    }

    internal static SagaFailure Expired(SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt)
    {
        var call = (IsUndo: attempt.Undo && !undoesDoubt, attempt.Item) switch
        {
            (IsUndo: true, Item: null) => $"the undo of '{step.Name}'",
            (IsUndo: true, Item: _) => $"the undo of any item in the current batch of '{step.Name}'",
            (IsUndo: false, Item: not null) => $"any item of '{step.Name}' that has no result",
            _ when !attempt.Undo && step.Group is not null => $"any step of '{step.Group}' that has no result",
            _ => $"'{step.Name}'",
        };
        var detail = $"It was unknown for more than {SagaCalls.DoubtMax.TotalDays} days whether {call} was executed, "
            + "and its target no longer has the receipt. Make sure that it was not executed, or undo it manually. Then retry the saga.";
        return Create(SagaErrorCodes.DoubtExpired, detail, mayHaveRun: true, retryable: false);
    }

    /// <summary>A query changes nothing, so its lost replies cannot contradict a refusal that it expects.</summary>
    private static bool HasDoubt(StepCall call)
        => call.Attempt.InDoubt && call.Step is not { Class: SagaStepClass.Query, ExpectsRefusals: true };

    private static bool IsExpected(string code, StepCall call)
    {
        if (!call.IsForward || !call.Step.ExpectsRefusals || call.Step.Do != SagaCommand.HttpKind) return false;
        return call.Step.Retry.RetriedCodes.Contains(code) || call.Step.ContinueOn?.Contains(code) is true;
    }

    /// <summary>The saga acts on some codes, so a target that happens to use one must not be taken at its word.</summary>
    private static string CodeOf(Refusal refusal)
    {
        var code = refusal.Reason ?? WireNames.Of(refusal.Code);
        var isImitated = code switch
        {
            SagaErrorCodes.UnderWay or SagaErrorCodes.DoubtExpired => refusal.Code != ActorsErrorCode.OutcomeUnknown,
            SagaErrorCodes.HeldBack => refusal.Code != ActorsErrorCode.Unavailable,
            _ => false,
        };
        return isImitated ? $"refused-{code}" : code;
    }

    private static TimeSpan RetryAfter(Refusal refusal)
    {
        if (!refusal.Facts.TryGetValue("retryAfterSeconds", out var text)) return TimeSpan.Zero;
        if (!double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) || !(seconds > 0)) return TimeSpan.Zero;
        return TimeSpan.FromSeconds(Math.Min(seconds, RetryAfterMax.TotalSeconds));
    }

    private static SagaFailure AwaitBuild(string code, string detail)
    {
        detail = $"{detail} The saga continues when a build that can execute it is deployed.";
        return Create(code, detail, mayHaveRun: false, retryable: true) with { AwaitsBuild = true };
    }

    private static SagaFailure Create(string code, string detail, bool mayHaveRun, bool retryable)
        => new(code, detail.Length <= DetailLengthMax ? detail : detail[..DetailLengthMax], mayHaveRun, retryable);
}

using System.Globalization;
using Actors.Commands;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Decides what the reply of a target says about an attempt.</summary>
internal static class StepOutcomes
{
    private const string NoRefusal = "An attempt may have been executed, so this does not count as a refusal. "
        + "If the response rules that out, declare it in the request's refused statuses or codes.";

    private const string Undeclared = "If this response means that the service refuses the step, add it to the request's refused statuses.";

    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromHours(1);

    internal static CallOutcome Of(CommandOutcome outcome, StepCall call)
    {
        if (outcome is CommandOutcome.Applied { Reply: var reply }) return new CallOutcome.Done(reply.Body) { Unchanged = reply.Unchanged };

        var refused = (CommandOutcome.Refused)outcome;
        var code = CodeOf(refused.Refusal);
        var detail = refused.Refusal.Explanation;
        var kind = KindOf(refused, code, call);
        if (kind == FailureKind.NeedsBuild) return StepFailures.NeedsBuild(kind, code, detail);
        if (kind == FailureKind.NeedsOperator) return StepFailures.Create(kind, code, detail);

        if (kind.MayHaveRun() && IsExpected(code, call)) detail = $"{NoRefusal} {detail}";
        else if (NeedsDeclaration(refused.Refusal, code, call)) detail = $"{detail} {Undeclared}";
        return StepFailures.Create(kind, code, detail) with
        {
            RetryAfter = RetryAfter(refused.Refusal),
            WaitsForPermit = kind == FailureKind.HeldBack && refused.Refusal.Facts.ContainsKey(CallTurn.RateLimitFact),
            IsUndeclared = WasTurnedAway(refused.Refusal),
        };
    }

    private static FailureKind KindOf(CommandOutcome.Refused outcome, string code, StepCall call) => outcome switch
    {
        CommandOutcome.InDoubt when outcome.Refusal.Facts.ContainsKey(ServiceReply.ReplayFact) => FailureKind.Replayed,
        CommandOutcome.InDoubt when outcome.Refusal.Facts.ContainsKey(ServiceReply.NeedsOperatorFact) => FailureKind.NeedsOperator,
        CommandOutcome.InDoubt when code == SagaErrorCodes.UnderWay => FailureKind.InProgress,
        CommandOutcome.InDoubt when outcome.Refusal.Facts.ContainsKey(ServiceReply.FinalFact) => FailureKind.Undecidable,
        CommandOutcome.InDoubt => FailureKind.Unanswered,
        CommandOutcome.Transient when code == SagaErrorCodes.HeldBack => FailureKind.HeldBack,
        CommandOutcome.Transient or CommandOutcome.HandlerFailed => FailureKind.Transient,

        // The definition's code returned different commands for one step. The first one was executed and must be undone.
        CommandOutcome.IdReused => FailureKind.Undecidable,

        // An earlier attempt was executed, and its reply is gone.
        CommandOutcome.Purged => FailureKind.Undecidable,
        CommandOutcome.NeedsBuild when !IsMistakeInJson(outcome.Refusal, call) => FailureKind.NeedsBuild,
        _ => KindOfRejection(outcome.Refusal, code, call),
    };

    private static FailureKind KindOfRejection(Refusal refusal, string code, StepCall call)
    {
        var isRetried = call.RetriedCodes.Contains(code) || KeepsKey(code, call);
        if (WasTurnedAway(refusal) && HasDoubt(call)) return isRetried ? FailureKind.Unanswered : FailureKind.Undecidable;
        return isRetried ? FailureKind.Transient : FailureKind.Refused;
    }

    /// <summary>
    /// A retried refusal often says only "not now", such as a rate limit. After a doubt, a new key could then execute the pivot twice.
    /// </summary>
    private static bool KeepsKey(string code, StepCall call)
    {
        if (!call.IsForward || !call.Attempt.InDoubt) return false;
        return call.Step.ExpectsOnlyRetries && call.Step.Retry.RetriedCodes.Contains(code);
    }

    /// <summary>Such a request did not get as far as the target's receipts, so its refusal says nothing about earlier attempts.</summary>
    private static bool WasTurnedAway(Refusal refusal)
        => refusal.Code is ActorsErrorCode.NotAllowed or ActorsErrorCode.AddressNotAllowed or ActorsErrorCode.InvalidCommand;

    /// <summary>No compiler has checked a command in JSON. If it is invalid, the cause is its content, and no build would help.</summary>
    private static bool IsMistakeInJson(Refusal refusal, StepCall call)
        => refusal.Code == ActorsErrorCode.InvalidCommand && call.Blueprint is JsonBlueprint;

    /// <summary>A query changes nothing, so its lost replies cannot contradict a refusal that it expects.</summary>
    private static bool HasDoubt(StepCall call)
        => call.Attempt.InDoubt && call.Step is not { Class: SagaStepClass.Query, ExpectsRefusals: true };

    /// <summary>Such a status can come from a gateway or from an expired token, so it makes the saga stuck.</summary>
    private static bool NeedsDeclaration(Refusal refusal, string code, StepCall call)
    {
        if (call.Attempt.Undo) return false;
        if (call.Kind != SagaCommand.HttpKind || refusal.Code != ActorsErrorCode.NotAllowed) return false;
        return !call.Step.Retry.RetriedCodes.Contains(code) && call.Step.ContinueOn?.Contains(code) is not true;
    }

    private static bool IsExpected(string code, StepCall call)
    {
        if (!call.IsForward) return false;
        if (call.Step is not { ExpectsRefusals: true, Do: SagaCommand.HttpKind }) return false;
        return call.Step.Retry.RetriedCodes.Contains(code) || call.Step.ContinueOn?.Contains(code) is true;
    }

    /// <summary>The saga acts on some codes, so a target that happens to use one must not be taken at its word.</summary>
    private static string CodeOf(Refusal refusal)
    {
        var code = refusal.Reason ?? WireNames.Of(refusal.Code);
        var isImitated = code switch
        {
            SagaErrorCodes.UnderWay or SagaErrorCodes.DoubtExpired => refusal.Code != ActorsErrorCode.OutcomeUnknown,
            SagaErrorCodes.Restored or SagaErrorCodes.RequestChanged => refusal.Code != ActorsErrorCode.OutcomeUnknown,
            SagaErrorCodes.HeldBack => refusal.Code != ActorsErrorCode.Unavailable,
            _ => false,
        };
        return isImitated ? $"refused-{code}" : code;
    }

    private static TimeSpan RetryAfter(Refusal refusal)
    {
        if (!refusal.Facts.TryGetValue("retryAfterSeconds", out var text)) return TimeSpan.Zero;
        if (!double.TryParse(text, CultureInfo.InvariantCulture, out var seconds)) return TimeSpan.Zero;
        return seconds > 0 ? TimeSpan.FromSeconds(Math.Min(seconds, RetryAfterMax.TotalSeconds)) : TimeSpan.Zero;
    }
}

using Actors.Requests;

namespace Actors.Sagas;

/// <summary>Applies <see cref="BulkRules"/> to requests over HTTP, and says what the caller can do instead.</summary>
internal static class SagaSkips
{
    /// <summary>Returns null if the saga is not skipped.</summary>
    internal static SagaBodies.SkippedSagaBody? Describe(SagaDescription saga, BulkRules rules)
        => rules.Check(saga) is { } skip ? new(saga.Definition, saga.Id, WireNames.Of(skip), Explain(skip)) : null;

    /// <summary>Checks that a confirmation for many sagas is about the expired doubts of one step.</summary>
    /// <exception cref="RefusedException">It is not.</exception>
    internal static void CheckConfirmation(SagaVerb verb, ListSagas filter, string notExecuted)
    {
        if (verb != SagaVerb.Retry) throw RequestHeaders.Refuse("Only 'retry' takes 'notExecuted'.");
        if (filter.Statuses is [SagaStatus.Stuck] && BulkRules.MayConfirm(notExecuted, filter.Definition, filter.Step, filter.Code)) return;
        throw RequestHeaders.Refuse(
            "'notExecuted' is for the stuck sagas of one step whose doubt has expired. Nothing was changed. "
            + "Filter by 'definition', by the same 'step', and by 'code=doubt-expired'.");
    }

    private static string Explain(BulkSkip skip) => skip switch
    {
        BulkSkip.DoubtExpired => "The target has forgotten a call in doubt. Look it up there. "
            + "Then use 'mark-done' on this saga, or 'retry' with the step in 'notExecuted'.",
        BulkSkip.Restored => "The saga may have done or undone steps in the time that a restore has lost. Check its targets. "
            + "Then act on this saga, or add 'code=restored' to the filter.",
        BulkSkip.KeyTaken => "The service has answered the step's key for another saga. Look it up there. "
            + "Then act on this saga, without a version.",
        BulkSkip.InDoubt => "A call may have been executed. Look it up at its target, and then act on this saga.",
        BulkSkip.AfterRefusal => "The saga waits after a refusal, and a retry uses one of its attempts. To do that, set 'afterRefusal'.",
        _ => throw new ArgumentOutOfRangeException(nameof(skip), skip, message: null),
    };

    /// <summary>
    /// Scripts and <c>actors saga retry-all</c> retry each saga of a list in its listed version, and a script may skip none. So a
    /// retry with a version must say in its body that it means to decide.
    /// </summary>
    /// <exception cref="RefusedException">It does not.</exception>
    internal static void CheckConditionalRetry(SagaDescription saga, ActOnSaga retry, bool afterRestore)
    {
        // With another version, the saga refuses the retry itself, or recognizes a repeat.
        if (saga.Version != retry.IfVersion || retry.NotExecuted is not null) return;

        var skip = new BulkRules(SagaVerb.Retry, afterRestore, NamesRefused: true).Check(saga);
        if (skip is null) return;

        var detail = skip == BulkSkip.Restored
            ? "The saga may have done or undone steps in the time that a restore has lost. Check its targets. "
                + "Then retry it without a version, or with 'afterRestore'."
            : Explain(skip.Value);
        throw new RefusedException(new Refusal(ActorsErrorCode.SagaActionConflict, detail).With("sagaStatus", WireNames.Of(saga.Status)));
    }
}

namespace Actors.Sagas;

/// <summary>Says which sagas an action on many sagas leaves alone, because somebody must look at each of them.</summary>
/// <param name="Verb">The action.</param>
/// <param name="NamesRestored">Whether the operator has asked for sagas that are stuck after a restore.</param>
/// <param name="NamesRefused">Whether the operator has asked for sagas that wait after a refusal.</param>
internal sealed record BulkRules(SagaVerb Verb, bool NamesRestored, bool NamesRefused)
{
    /// <summary>Whether the operator has confirmed that the expired calls of all sagas of the filter were not executed.</summary>
    internal bool ConfirmsNotExecuted { get; init; }

    /// <summary>Whether a filter is narrow enough for that: the operator can only have checked one step of one definition.</summary>
    internal static bool MayConfirm(string notExecuted, string? definition, string? step, string? code)
        => definition is not null && step == notExecuted && code == SagaErrorCodes.DoubtExpired;

    /// <summary>Returns why a saga is skipped, or null.</summary>
    /// <param name="stuckCode">The code of its error; null if it is not stuck.</param>
    /// <param name="isInDoubt">Whether a call is in doubt.</param>
    /// <param name="waitsAfterRefusal">Whether it waits to send a new request after a refusal.</param>
    internal BulkSkip? Check(string? stuckCode, bool isInDoubt, bool waitsAfterRefusal)
    {
        var decidesDoubt = Verb is SagaVerb.MarkDone or SagaVerb.Compensate;
        if (!decidesDoubt && Verb != SagaVerb.Retry) return null;

        if (stuckCode == SagaErrorCodes.DoubtExpired && !ConfirmsNotExecuted) return BulkSkip.DoubtExpired;
        if (stuckCode == SagaErrorCodes.KeyTaken) return BulkSkip.KeyTaken;
        if (stuckCode == SagaErrorCodes.Restored && !NamesRestored) return BulkSkip.Restored;
        if (decidesDoubt) return isInDoubt ? BulkSkip.InDoubt : null;
        return waitsAfterRefusal && !NamesRefused ? BulkSkip.AfterRefusal : null;
    }

    internal BulkSkip? Check(SagaDescription saga)
        => Check(saga.Status == SagaStatus.Stuck ? saga.Error?.Code : null, saga.IsInDoubt, saga.WaitsAfterRefusal);
}

/// <summary>Why an action on many sagas skips one.</summary>
internal enum BulkSkip
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The target has forgotten a call in doubt, so a repeat could execute it twice.</summary>
    DoubtExpired = 1,

    /// <summary>The saga may have done or undone steps in the time that a restore has lost.</summary>
    Restored = 2,

    /// <summary>The action would decide whether a call in doubt was executed.</summary>
    InDoubt = 3,

    /// <summary>A retry would use one of the attempts that the definition spreads over time.</summary>
    AfterRefusal = 4,

    /// <summary>The action would take or undo a step that another saga has done.</summary>
    KeyTaken = 5,
}

using Actors.Jobs;

namespace Actors.Sagas;

/// <summary>The rules in which plans differ. Actors.Runtime/Jobs/README.md says why a job has each of them.</summary>
internal sealed record PlanRules
{
    private static readonly PlanRules OfSagas = new() { Noun = "saga", MaySetOwnKeys = true };

    private static readonly PlanRules OfJobs = new()
    {
        Noun = "job",
        WaitsInQueue = true,
        StartsAtDueTime = true,
        FailureNeedsOperator = true,
        HasNothingToUndo = true,
        YieldsLocksWhenIdle = true,
        KeepsAttemptsAcrossWaits = true,
        IsSuspectedEarly = true,
    };

    /// <summary>What messages call it.</summary>
    internal required string Noun { get; init; }

    /// <summary>Whether it waits for its time and its limits in a queue, from which silos pull it. No such wait uses an attempt.</summary>
    internal bool WaitsInQueue { get; private init; }

    /// <summary>Whether a start with a later due time sleeps until then.</summary>
    internal bool StartsAtDueTime { get; private init; }

    /// <summary>Whether a request that has failed for good makes it stuck, instead of compensated.</summary>
    internal bool FailureNeedsOperator { get; private init; }

    /// <summary>Whether it can be cancelled without its plan, and retried with another input while an attempt is in doubt.</summary>
    internal bool HasNothingToUndo { get; private init; }

    /// <summary>Whether it gives up its locks while it will not run for a while.</summary>
    internal bool YieldsLocksWhenIdle { get; private init; }

    /// <summary>Whether its attempts still count after it has waited for a lock.</summary>
    internal bool KeepsAttemptsAcrossWaits { get; private init; }

    /// <summary>Whether it runs apart from other suspects after its second crash, instead of only before its last one.</summary>
    internal bool IsSuspectedEarly { get; private init; }

    /// <summary>Whether its requests can have idempotency keys of their own.</summary>
    internal bool MaySetOwnKeys { get; private init; }

    /// <summary>Returns the rules of the plan with this hash. A row has that hash too, so a build without the plan knows them.</summary>
    internal static PlanRules Of(string planHash) => planHash == JobPlan.Hash ? OfJobs : OfSagas;
}

using Actors.Leases;

namespace Actors.Sagas;

/// <summary>A claim of a saga. It is in the row from before it is sent until the lock has confirmed its withdrawal.</summary>
/// <param name="Step">The step that declares the lock.</param>
/// <param name="Claim">The claim.</param>
internal sealed record SagaHold(string Step, LockClaim Claim)
{
    /// <summary>The fencing token; null until the saga has stored the grant.</summary>
    public long? Token { get; init; }

    /// <summary>The store's epoch at the grant. A restore raises it, and the token is void then.</summary>
    public long Epoch { get; init; }

    /// <summary>Whether the saga has given the claim up. That is final, and the saga owes the lock a withdrawal.</summary>
    public bool IsOver { get; init; }

    internal bool IsGranted(long epoch) => Token is not null && Epoch == epoch;
}

/// <summary>The one rule of holds: a saga claims exactly the locks around the step that it does or undoes.</summary>
internal static class SagaHolds
{
    /// <summary>The claims that the saga has not given up.</summary>
    public static IEnumerable<SagaHold> Live(SagaState saga) => saga.Holds?.Where(hold => !hold.IsOver) ?? [];

    public static SagaHold? Find(SagaState saga, string step) => Live(saga).FirstOrDefault(hold => hold.Step == step);

    /// <summary>The outermost step whose lock the saga needs now and does not hold; null if it may send its round.</summary>
    public static SagaPlanStep? FindMissing(SagaState saga, SagaPlan plan, long epoch)
    {
        SagaPlanStep? missing = null;
        for (var step = Innermost(saga, plan); step is not null; step = Around(step, plan))
        {
            if (Find(saga, step.Name)?.IsGranted(epoch) is not true) missing = step;
        }

        return missing;
    }

    /// <summary>
    /// When the saga stops waiting for the lock that it lacks; null if there is no limit. Only the step that declares the lock has one: a
    /// saga that takes a lock again has begun work under it, and cannot do without.
    /// </summary>
    public static DateTimeOffset? EndOfWait(SagaState saga, SagaPlan plan, long epoch)
    {
        if (FindMissing(saga, plan, epoch) is not { } step || step.Name != saga.Step) return null;
        return Find(saga, step.Name)?.Claim.Since + step.LockTimeout;
    }

    /// <summary>Gives up the claims that the current step does not need.</summary>
    public static SagaState ReleaseUnneeded(SagaState saga, SagaPlan plan)
        => saga.Holds is null ? saga : Release(saga, hold => !IsNeeded(saga, plan, hold));

    public static SagaState Release(SagaState saga, Func<SagaHold, bool> which)
    {
        if (saga.Holds is not { } holds) return saga;
        return saga with { Holds = [.. holds.Select(hold => which(hold) ? hold with { IsOver = true } : hold)] };
    }

    private static bool IsNeeded(SagaState saga, SagaPlan plan, SagaHold hold)
    {
        for (var step = Innermost(saga, plan); step is not null; step = Around(step, plan))
        {
            if (step.Name == hold.Step) return true;
        }

        return false;
    }

    /// <summary>The innermost step whose lock the current step needs, or null. Every round asks this, so it allocates nothing.</summary>
    private static SagaPlanStep? Innermost(SagaState saga, SagaPlan plan)
    {
        if (saga.Step is null) return null;
        var step = SagaPath.StepOf(plan, saga.Step);
        return step.Class == SagaStepClass.Hold ? step : Around(step, plan);
    }

    private static SagaPlanStep? Around(SagaPlanStep step, SagaPlan plan) => step.Hold is { } outer ? SagaPath.StepOf(plan, outer) : null;
}

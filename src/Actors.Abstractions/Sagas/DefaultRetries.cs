namespace Actors.Sagas;

/// <summary>The retries of requests whose definition has not chosen the number of attempts.</summary>
internal static class DefaultRetries
{
    private static readonly TimeSpan OutageMax = TimeSpan.FromHours(16);

    /// <summary>200 attempts over 8 to 16 hours. That outlasts a night, and ends while an outside key is still trusted.</summary>
    internal static SagaRetry Outage { get; } = new() { Attempts = 200, DelayMax = TimeSpan.FromMinutes(5), DeclaresAttempts = false };

    internal static SagaRetry Patient { get; } = SagaRetry.Patient with { DeclaresAttempts = false };

    private static SagaRetry Brief { get; } = SagaRetry.Brief with { DeclaresAttempts = false };

    /// <summary>The few attempts that a step has until <see cref="Complete"/> replaces them. Only the saga lab keeps them.</summary>
    internal static SagaRetry Of(SagaStepClass stepClass)
        => stepClass is SagaStepClass.Compensatable or SagaStepClass.Query ? Brief : Patient;

    /// <summary>Returns the plan with the number of attempts that each request gets if its definition declares none.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="shortensOutages">Whether each step keeps its few attempts, as if it had declared them.</param>
    internal static SagaPlan Complete(SagaPlan plan, bool shortensOutages)
    {
        Func<SagaRetry, SagaRetry> change = shortensOutages ? retry => retry with { DeclaresAttempts = true } : Outlast;
        var steps = plan.Steps.Select(step => step with { Retry = change(step.Retry), UndoRetry = change(step.UndoRetry) });
        return plan with { Steps = [.. steps] };
    }

    private static SagaRetry Outlast(SagaRetry retry)
    {
        if (ReferenceEquals(retry, Brief) || ReferenceEquals(retry, Patient)) return Outage;
        if (retry.DeclaresAttempts) return retry;

        // These attempts count refusals. The other failures of the step get those of an outage.
        if (!retry.RetriedCodes.IsDefaultOrEmpty) return retry;

        // The definition has chosen only delays. If they are not valid, the blueprint has that fault already.
        var attempts = OutageMax.Ticks / Math.Max(retry.DelayMax.Ticks, 1);
        return retry with { Attempts = (int)Math.Clamp(attempts, retry.Attempts, SagaRules.AttemptsMax), DeclaresAttempts = false };
    }
}

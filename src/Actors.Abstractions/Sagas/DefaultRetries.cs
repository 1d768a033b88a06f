namespace Actors.Sagas;

/// <summary>The retries of requests whose definition has not chosen the number of attempts.</summary>
internal static class DefaultRetries
{
    private static readonly TimeSpan OutageMax = TimeSpan.FromHours(16);

    /// <summary>200 attempts over 8 to 16 hours. That outlasts a night, and ends while an outside key is still trusted.</summary>
    internal static SagaRetry Outage { get; } = new() { Attempts = 200, DelayMax = TimeSpan.FromMinutes(5), DeclaresAttempts = false };

    internal static SagaRetry Patient { get; } = SagaRetry.Patient with { DeclaresAttempts = false };

    private static SagaRetry Brief { get; } = SagaRetry.Brief with { DeclaresAttempts = false };

    /// <summary>The retry of a step without the defaults of 0.6.</summary>
    internal static SagaRetry Of(SagaStepClass stepClass)
        => stepClass is SagaStepClass.Compensatable or SagaStepClass.Query ? Brief : Patient;

    /// <summary>Returns the plan with the defaults of 0.6.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="shortensOutages">Whether each step keeps its few attempts, as if it had declared them.</param>
    internal static SagaPlan MakeSafe(SagaPlan plan, bool shortensOutages)
    {
        Func<SagaRetry, SagaRetry> change = shortensOutages ? retry => retry with { DeclaresAttempts = true } : Outlast;
        return plan with
        {
            HasSafeDefaults = true,
            Steps = [.. plan.Steps.Select(step => step with { Retry = change(step.Retry), UndoRetry = change(step.UndoRetry) })],
        };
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

namespace Actors.Sagas;

/// <summary>The retries of requests whose definition has chosen none.</summary>
internal static class DefaultRetries
{
    /// <summary>
    /// 200 attempts over 8 to 16 hours. That outlasts a night, and ends before an outside key is no longer trusted.
    /// </summary>
    internal static SagaRetry Outage { get; } = new() { Attempts = 200, DelayMax = TimeSpan.FromMinutes(5), DeclaresAttempts = false };

    internal static SagaRetry Patient { get; } = SagaRetry.Patient with { DeclaresAttempts = false };

    private static SagaRetry Brief { get; } = SagaRetry.Brief with { DeclaresAttempts = false };

    /// <summary>The retry of a step without the defaults of 0.6.</summary>
    internal static SagaRetry Of(SagaStepClass stepClass) => stepClass is SagaStepClass.Compensatable or SagaStepClass.Query ? Brief : Patient;

    /// <summary>Returns the plan with the defaults of 0.6.</summary>
    internal static SagaPlan MakeSafe(SagaPlan plan) => plan with
    {
        HasSafeDefaults = true,
        Steps = [.. plan.Steps.Select(step => step with { Retry = MakeSafe(step.Retry), UndoRetry = MakeSafe(step.UndoRetry) })],
    };

    /// <summary>The attempts of a retry with codes count its refusals, so they stay.</summary>
    private static SagaRetry MakeSafe(SagaRetry retry)
    {
        if (ReferenceEquals(retry, Brief) || ReferenceEquals(retry, Patient)) return Outage;
        return retry;
    }
}

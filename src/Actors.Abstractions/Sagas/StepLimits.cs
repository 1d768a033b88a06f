namespace Actors.Sagas;

/// <summary>What a step declares about the limits of its target. They apply to its command and to its undo.</summary>
internal readonly record struct StepLimits(int? ConcurrencyMax, TimeSpan? KeyLifetime)
{
    /// <exception cref="InvalidOperationException">The number is out of range.</exception>
    internal StepLimits WithConcurrency(string step, int calls)
    {
        if (calls is >= 1 and <= HttpCommandRules.ConcurrencyMax) return this with { ConcurrencyMax = calls };
        throw new InvalidOperationException(
            $"The step '{step}' has a ConcurrencyMax of {calls}. Use 1 to {HttpCommandRules.ConcurrencyMax}.");
    }

    /// <exception cref="InvalidOperationException">The time is out of range.</exception>
    internal StepLimits WithLifetime(string step, TimeSpan lifetime)
    {
        if (lifetime >= SagaRules.WaitMin && lifetime <= HttpCommandRules.KeyLifetimeMax) return this with { KeyLifetime = lifetime };
        throw new InvalidOperationException(
            $"The step '{step}' has a KeyLifetime of {lifetime}. Use 1 s to {HttpCommandRules.KeyLifetimeMax.Days} days.");
    }

    internal SagaCommand AddTo(SagaCommand command) => command with { ConcurrencyMax = ConcurrencyMax, KeyLifetime = KeyLifetime };
}

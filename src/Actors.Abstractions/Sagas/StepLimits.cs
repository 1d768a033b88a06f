namespace Actors.Sagas;

/// <summary>What a step declares about the limits of its target. They apply to its command and to its undo.</summary>
internal readonly record struct StepLimits(int? ConcurrencyMax, TimeSpan? KeyLifetime, StepRateLimit? RateLimit)
{
    private const int PerSecondMax = 10_000;

    /// <exception cref="InvalidOperationException">The number is out of range.</exception>
    internal StepLimits WithConcurrency(string step, int calls)
    {
        if (ValidateConcurrency(calls) is { } fault) throw new InvalidOperationException($"The step '{step}' {fault}");
        return this with { ConcurrencyMax = calls };
    }

    /// <exception cref="InvalidOperationException">The time is out of range.</exception>
    internal StepLimits WithLifetime(string step, TimeSpan lifetime)
    {
        if (lifetime >= SagaRules.WaitMin && lifetime <= HttpCommandRules.KeyLifetimeMax) return this with { KeyLifetime = lifetime };
        throw new InvalidOperationException(
            $"The step '{step}' has a KeyLifetime of {lifetime}. Use 1 s to {HttpCommandRules.KeyLifetimeMax.Days} days.");
    }

    /// <exception cref="InvalidOperationException">The name or the number is invalid, or there is a limit already.</exception>
    internal StepLimits WithRate(string step, string name, int perSecond)
    {
        if (ValidateRate(name, perSecond, RateLimit) is { } fault) throw new InvalidOperationException($"The step '{step}' {fault}");
        return this with { RateLimit = new(name, perSecond) };
    }

    /// <summary>Returns what is wrong with a number of concurrent calls, as a sentence without its subject; or null.</summary>
    internal static string? ValidateConcurrency(int calls) => calls is >= 1 and <= HttpCommandRules.ConcurrencyMax
        ? null
        : $"has a ConcurrencyMax of {calls}. Use 1 to {HttpCommandRules.ConcurrencyMax}.";

    /// <summary>Returns what is wrong with a rate limit beside an earlier one, as a sentence without its subject; or null.</summary>
    internal static string? ValidateRate(string name, int perSecond, StepRateLimit? earlier)
    {
        ArgumentNullException.ThrowIfNull(name);
        return (Names.Validate("rate limit name", name), earlier) switch
        {
            ({ } invalid, _) => $"has an invalid rate limit. {invalid.Detail}",
            (_, { } first) => $"already has the rate limit '{first.Name}'. Use one limit.",
            _ when perSecond is < 1 or > PerSecondMax => $"has a rate limit of {perSecond} a second. Use 1 to {PerSecondMax}.",
            _ => null,
        };
    }

    internal SagaCommand AddTo(SagaCommand command)
        => command with { ConcurrencyMax = ConcurrencyMax, KeyLifetime = KeyLifetime, RateLimit = RateLimit };
}

/// <summary>How many calls all users of this name make in a second, over the whole cluster.</summary>
internal sealed record StepRateLimit(string Name, int PerSecond)
{
    /// <summary>Says why work waits for it.</summary>
    internal string Explain() => $"It waits for the rate limit '{Name}' of {PerSecond} a second.";
}

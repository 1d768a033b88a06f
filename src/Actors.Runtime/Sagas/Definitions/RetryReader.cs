using static Actors.Sagas.SagaRules;

namespace Actors.Sagas.Definitions;

/// <summary>Reads the members "retry" and "undoRetry" of a step in JSON.</summary>
internal static class RetryReader
{
    /// <param name="part">The member; null if the step does not have it.</param>
    /// <param name="usual">The retry of the step's class.</param>
    /// <param name="readCode">Reads the code of a refusal.</param>
    internal static SagaRetry Read(DefinitionPart? part, SagaRetry usual, Func<DefinitionPart, string> readCode)
    {
        if (part is null) return usual;
        part.Allow("attempts", "delaySeconds", "delayFactor", "delayMaxSeconds", "retriedCodes");
        var delay = part["delaySeconds"]?.Seconds(DelayMin, DelayMax) ?? usual.Delay;
        var attempts = part["attempts"]?.Integer(1, AttemptsMax);
        return new SagaRetry
        {
            Attempts = attempts ?? usual.Attempts,
            DeclaresAttempts = attempts is not null,
            Delay = delay,
            DelayFactor = part["delayFactor"]?.Number(1, DelayFactorMax) ?? usual.DelayFactor,
            DelayMax = part["delayMaxSeconds"]?.Seconds(delay, DelayMax) ?? (delay > usual.DelayMax ? delay : usual.DelayMax),
            RetriedCodes = [.. part["retriedCodes"]?.Items.Select(readCode) ?? []],
        };
    }
}

namespace Actors.Sagas;

/// <summary>Recognizes a repeated start or signal whose first sender had another build of the types.</summary>
internal static class SagaRepeats
{
    /// <summary>Returns the saga's own hash if it was started with the same input, and otherwise the hash of this one.</summary>
    internal static string HashOfInput(SagaState? saga, SagaBlueprint blueprint, string input)
    {
        var hash = SagaState.HashOf(input);
        if (saga is null || saga.InputHash == hash) return hash;
        return blueprint.FormsOfInput(input).Any(form => SagaState.HashOf(form) == saga.InputHash) ? saga.InputHash : hash;
    }

    /// <summary>Returns the stored payload if this build reads it as the given one, and otherwise the given one.</summary>
    internal static string PayloadOf(SagaState saga, SagaBlueprint blueprint, string signal, string payload)
    {
        if (SagaSignals.Find(saga, signal)?.Value.Text is not { } stored) return payload;
        return blueprint.ReadSignal(signal, stored).Payload == payload ? stored : payload;
    }
}

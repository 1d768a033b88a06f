using Actors.Attempts;

namespace Actors.Sagas.Definitions;

/// <summary>Makes the number in a saga's request ids from its id, its input and <see cref="SagaOptions.KeySecret"/>.</summary>
internal static class DerivedNonces
{
    internal const int SecretLengthMin = 32;

    /// <summary>Returns null if the saga gets a random number.</summary>
    internal static long? Of(SagaPlan plan, string id, string inputHash, string? secret)
    {
        if (string.IsNullOrEmpty(secret) || !SendsKeys(plan) || IsDeletedTooSoon(plan)) return null;
        return WorkInputs.DeriveNonce(secret, plan.Definition, id, inputHash);
    }

    /// <summary>Returns why the secret is set, but cannot apply to the plan's requests; otherwise null.</summary>
    internal static string? Validate(SagaPlan plan, string? secret)
    {
        if (string.IsNullOrEmpty(secret) || !SendsKeys(plan) || !IsDeletedTooSoon(plan)) return null;
        return $"Actors:Sagas:KeySecret cannot apply to version {plan.Version} of the saga '{plan.Definition}', whose ids can be used "
            + $"again while services remember their keys. Give it a retention of {WorkInputs.DerivedRetentionMin.Days} days or more.";
    }

    internal static bool CallsServices(SagaPlan plan)
        => plan.Steps.Any(step => step.Do == SagaCommand.HttpKind || step.Undo == SagaCommand.HttpKind);

    private static bool SendsKeys(SagaPlan plan)
        => plan.Steps.Any(step => SagaRecovery.IsOutside(step.Do) || SagaRecovery.IsOutside(step.Undo));

    private static bool IsDeletedTooSoon(SagaPlan plan) => plan.Retention < WorkInputs.DerivedRetentionMin;
}

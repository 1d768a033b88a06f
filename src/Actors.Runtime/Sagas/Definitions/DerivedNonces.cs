using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Sagas.Definitions;

/// <summary>Makes the number in a saga's request ids from its id, its input and <see cref="SagaOptions.KeySecret"/>.</summary>
internal static class DerivedNonces
{
    internal const int SecretLengthMin = 32;

    /// <summary>Receipts last up to 100 days. Those of a saga that was deleted sooner would answer the next one with its id.</summary>
    private const int RetentionDaysMin = 100;

    /// <summary>Returns null if the saga gets a random number.</summary>
    internal static long? Of(SagaPlan plan, string id, string inputHash, string? secret)
    {
        if (string.IsNullOrEmpty(secret) || !SendsKeys(plan) || IsDeletedTooSoon(plan)) return null;

        // A restored counter can give the id to another order.
        var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"{plan.Definition}/{id}/{inputHash}"));
        return SagaNonces.From(BinaryPrimitives.ReadInt64BigEndian(hash));
    }

    /// <summary>Returns why the secret is set, but cannot apply to the plan's requests; otherwise null.</summary>
    internal static string? Validate(SagaPlan plan, string? secret)
    {
        if (string.IsNullOrEmpty(secret) || !SendsKeys(plan) || !IsDeletedTooSoon(plan)) return null;
        return $"Actors:Sagas:KeySecret cannot apply to version {plan.Version} of the saga '{plan.Definition}', whose ids can be used "
            + $"again while services remember their keys. Give it a retention of {RetentionDaysMin} days or more.";
    }

    internal static bool CallsServices(SagaPlan plan)
        => plan.Steps.Any(step => step.Do == SagaCommand.HttpKind || step.Undo == SagaCommand.HttpKind);

    private static bool SendsKeys(SagaPlan plan)
        => plan.Steps.Any(step => SagaRecovery.IsOutside(step.Do) || SagaRecovery.IsOutside(step.Undo));

    private static bool IsDeletedTooSoon(SagaPlan plan) => plan.Retention?.TotalDays < RetentionDaysMin;
}

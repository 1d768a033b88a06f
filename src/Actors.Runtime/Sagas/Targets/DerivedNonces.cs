using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Sagas.Targets;

/// <summary>Makes the number in a saga's request ids from its id and <see cref="SagaOptions.KeySecret"/>, instead of at random.</summary>
internal static class DerivedNonces
{
    internal const int SecretLengthMin = 32;

    /// <summary>Receipts last up to 100 days. Those of a saga that was deleted sooner would answer the next one with its id.</summary>
    internal const int RetentionDaysMin = 100;

    /// <summary>Returns null if the saga gets a random number.</summary>
    internal static long? Of(SagaPlan plan, string id, string? secret)
    {
        if (string.IsNullOrEmpty(secret) || !CallsServices(plan) || IsDeletedTooSoon(plan)) return null;
        var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"{plan.Definition}/{id}"));
        return SagaNonces.From(BinaryPrimitives.ReadInt64BigEndian(hash));
    }

    internal static bool CallsServices(SagaPlan plan)
        => plan.Steps.Any(step => step.Do == SagaCommand.HttpKind || step.Undo == SagaCommand.HttpKind);

    internal static bool IsDeletedTooSoon(SagaPlan plan) => plan.Retention?.TotalDays < RetentionDaysMin;
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Actors.Contracts;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Attempts;

/// <summary>Compares and edits the inputs of sagas and jobs.</summary>
internal static class WorkInputs
{
    /// <summary>
    /// Receipts last up to 100 days. With <see cref="DeriveNonce"/>, those of deleted work would answer the next with its id.
    /// </summary>
    internal static readonly TimeSpan DerivedRetentionMin = TimeSpan.FromDays(100);

    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>
    /// Returns the hash of an input as it was sent. It tells a repeat from a request with another input. Members that are null are ignored:
    /// a newer .NET caller sends null for an optional member that an older one does not know.
    /// </summary>
    internal static string HashOf(string input) => RequestIdentity.HashOf("start", input, omitsNulls: true).ToString("N");

    /// <summary>Returns an edited input with the stored secrets that it still hides, or why one of them cannot be found.</summary>
    internal static (string Input, Refusal? Refusal) KeepSecrets(string stored, string edited)
    {
        if (edited.Length > SagaRules.InputLengthMax) return (edited, null);
        if (!stored.Contains(SecretJson.Member, StringComparison.Ordinal)) return (edited, null);
        if (!edited.Contains(SecretJson.Hidden, StringComparison.Ordinal)) return (edited, null);

        try
        {
            var before = JsonElement.Parse(RequestJson.WithoutList(stored), AnyDepth);
            var whole = KeptSecrets.Restore(before, JsonElement.Parse(edited), out var unmatched);
            if (unmatched is null) return (whole.GetRawText(), null);
            return (edited, new Refusal(ActorsErrorCode.InvalidRequest, KeptSecrets.Explain($"the one at {unmatched}")));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The text is no JSON, or has half a character. The reader of inputs says where.
            return (edited, null);
        }
    }

    /// <summary>
    /// Derives the number in the idempotency keys from a secret, so that work which a restore has lost gets the same keys again. A restored
    /// counter can give its id to other work, so the input counts too.
    /// </summary>
    internal static long DeriveNonce(string secret, string name, string id, string inputHash)
    {
        var hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"{name}/{id}/{inputHash}"));
        return AttemptKeys.NonceOf(BinaryPrimitives.ReadInt64BigEndian(hash));
    }
}

using System.Security.Cryptography;
using System.Text;

namespace Actors.Jobs;

/// <summary>Makes the key that a job passes to services. They refuse a known key with another body, or ignore that body.</summary>
internal static class JobKeys
{
    /// <param name="receiptKey">The key of the job's receipts, which never changes.</param>
    /// <param name="editedInput">The hash of the input if an operator has changed it; otherwise null.</param>
    internal static string Of(string receiptKey, string? editedInput)
    {
        if (editedInput is null) return receiptKey;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{receiptKey}/{editedInput}"));
        return Convert.ToHexStringLower(hash.AsSpan(0, 16));
    }
}

using System.Security.Cryptography;
using System.Text;

namespace Actors.Attempts;

/// <summary>Makes the idempotency keys of steps and jobs, and the random number that they contain.</summary>
internal static class AttemptKeys
{
    // Earlier releases used the record's first version as this number. No version is this high, so the two cannot be confused.
    internal const long NonceMin = 1L << 62;

    /// <summary>Returns random bits for <see cref="NonceOf"/>.</summary>
    internal static long NewNonce()
    {
        Span<byte> bits = stackalloc byte[sizeof(long)];
        RandomNumberGenerator.Fill(bits);
        return BitConverter.ToInt64(bits);
    }

    /// <summary>Returns the number that is stored for some random bits.</summary>
    internal static long NonceOf(long bits) => NonceMin | (bits & long.MaxValue);

    /// <summary>Returns a short key of ASCII characters, because services limit it. An id can have any characters.</summary>
    internal static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));
}

using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Storage;

/// <summary>
/// Encrypts a text with AES-256-GCM. The result is <see cref="Prefix"/> and, in base64, the id of the key, a salt, the tag and the
/// ciphertext. It can be read only under the name with which it was encrypted.
/// </summary>
/// <param name="keys">Keys in base64. The first encrypts, and all decrypt.</param>
internal sealed class TextCipher(IReadOnlyList<string> keys)
{
    /// <summary>How secrets are marked in JSON.</summary>
    internal const string Mark = "$actors-secret";

    /// <summary>No JSON text begins like this.</summary>
    internal const string Prefix = $"{Mark}:";

    private const int IdEnd = 4;
    private const int SaltEnd = IdEnd + 24;
    private const int TagEnd = SaltEnd + 16;

    /// <summary>Each text has a key of its own, derived from its salt. So, unlike with random nonces, their number has no limit.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private readonly (byte[] Id, byte[] Key)[] _keys =
        [.. keys.Select(Convert.FromBase64String).Select(key => (SHA256.HashData(key)[..IdEnd], key))];

    internal bool HasKeys => _keys.Length > 0;

    internal static bool IsEncrypted(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    internal string Encrypt(byte[] name, string text)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        Span<byte> bytes = new byte[TagEnd + plain.Length];
        _keys[0].Id.CopyTo(bytes);
        RandomNumberGenerator.Fill(bytes[IdEnd..SaltEnd]);
        using var aes = Create(_keys[0].Key, bytes[IdEnd..SaltEnd]);
        aes.Encrypt(Nonce, plain, bytes[TagEnd..], bytes[SaltEnd..TagEnd], name);
        return Prefix + Convert.ToBase64String(bytes);
    }

    /// <summary>Whether a text was encrypted with one of the keys.</summary>
    internal bool HasKeyOf(string encrypted)
    {
        var bytes = Convert.FromBase64String(encrypted[Prefix.Length..]);
        return _keys.Any(key => bytes.AsSpan().StartsWith(key.Id));
    }

    /// <summary>Returns null if the key is missing.</summary>
    /// <exception cref="CryptographicException">The text was changed, or has another name.</exception>
    internal string? Decrypt(byte[] name, string encrypted)
    {
        var base64 = encrypted[Prefix.Length..];
        var isWhole = Base64.IsValid(base64, out var length) && length >= TagEnd;
        if (!isWhole) throw new CryptographicException("The encrypted text is damaged.");

        ReadOnlySpan<byte> bytes = Convert.FromBase64String(base64);
        foreach (var (id, key) in _keys)
        {
            if (!bytes.StartsWith(id)) continue;
            var plain = new byte[bytes.Length - TagEnd];
            using var aes = Create(key, bytes[IdEnd..SaltEnd]);
            aes.Decrypt(Nonce, bytes[TagEnd..], bytes[SaltEnd..TagEnd], plain, name);
            return Encoding.UTF8.GetString(plain);
        }

        return null;
    }

    private static AesGcm Create(byte[] key, ReadOnlySpan<byte> salt) => new(HMACSHA256.HashData(key, salt), TagEnd - SaltEnd);
}

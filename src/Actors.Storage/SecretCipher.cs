using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>
/// Encrypts states and events that contain a secret, each as a whole, with AES-256-GCM. The stored text is <see cref="Prefix"/> and, in base64, the id of the
/// key, a salt, the tag and the ciphertext. It can be read only as a part of its own record.
/// </summary>
internal sealed partial class SecretCipher(IReadOnlyList<string> keys, ILogger logger)
{
    /// <summary>How secrets are marked in JSON.</summary>
    private const string Mark = "$actors-secret";

    /// <summary>No JSON text begins like this.</summary>
    internal const string Prefix = $"{Mark}:";

    private const int IdEnd = 4;
    private const int SaltEnd = IdEnd + 24;
    private const int TagEnd = SaltEnd + 16;
    private const int HashLength = 32;

    /// <summary>Each text has a key of its own, derived from its salt. So there is no limit to the number of texts, as there is with random nonces.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private readonly (byte[] Id, byte[] Key)[] _keys = [.. keys.Select(Convert.FromBase64String).Select(key => (SHA256.HashData(key)[..IdEnd], key))];
    private int _hasLogged;

    /// <summary>All receipts are encrypted, with the hash of their request, from which a short secret could be guessed.</summary>
    internal RecordWrite Encrypt(RecordWrite write) => _keys.Length == 0 || !StoredKind.Of(write.Key.Kind).IsEncrypted ? write : write with
    {
        State = EncryptIfSecret(write.Key, write.State),
        Events = [.. write.Events.Select(one => EncryptIfSecret(write.Key, one))],
        Receipts = [.. write.Receipts.Select(one => one with { BodyHash = ReceiptMarks.ToId(one.Reply), Reply = Encrypt(write.Key, $"{one.BodyHash:N}{one.Reply}") })],
    };

    internal StoredRecord Decrypt(StoredRecord stored) => Decrypt(stored.Key, stored.State) is { } state ? stored with { State = state } : stored;

    internal StoredEvent Decrypt(StoredEvent stored)
    {
        if (Decrypt(stored.Key, stored.Data) is { } data) stored = stored with { Data = data };
        return Decrypt(stored.Key, stored.Metadata ?? "") is { } metadata ? stored with { Metadata = metadata } : stored;
    }

    internal StoredReceipt Decrypt(RecordKey record, StoredReceipt stored)
        => Decrypt(record, stored.Reply) is { } text ? stored with { BodyHash = Guid.ParseExact(text.AsSpan(0, HashLength), "N"), Reply = text[HashLength..] } : stored;

    private string EncryptIfSecret(RecordKey record, string text) => text.Contains(Mark, StringComparison.Ordinal) ? Encrypt(record, text) : text;

    private NewEvent EncryptIfSecret(RecordKey record, NewEvent plain)
    {
        if (!plain.Data.Contains(Mark, StringComparison.Ordinal)) return plain;
        var metadata = plain.Metadata is null ? null : Encrypt(record, plain.Metadata);
        return plain with { Data = Encrypt(record, plain.Data), Metadata = metadata };
    }

    private string Encrypt(RecordKey record, string text)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        Span<byte> bytes = new byte[TagEnd + plain.Length];
        _keys[0].Id.CopyTo(bytes);
        RandomNumberGenerator.Fill(bytes[IdEnd..SaltEnd]);
        using var aes = Create(_keys[0].Key, bytes[IdEnd..SaltEnd]);
        aes.Encrypt(Nonce, plain, bytes[TagEnd..], bytes[SaltEnd..TagEnd], NameOf(record));
        return Prefix + Convert.ToBase64String(bytes);
    }

    /// <summary>Whether a text is not encrypted, or with one of the keys.</summary>
    internal bool HasKeyOf(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal)) return true;
        var bytes = Convert.FromBase64String(text[Prefix.Length..]);
        return _keys.Any(key => bytes.AsSpan().StartsWith(key.Id));
    }

    /// <summary>Returns null if the text is not encrypted.</summary>
    internal string? Decrypt(RecordKey record, string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        ReadOnlySpan<byte> bytes = Convert.FromBase64String(text[Prefix.Length..]);
        foreach (var (id, key) in _keys)
        {
            if (!bytes.StartsWith(id)) continue;
            var plain = new byte[bytes.Length - TagEnd];
            using var aes = Create(key, bytes[IdEnd..SaltEnd]);
            aes.Decrypt(Nonce, bytes[TagEnd..], bytes[SaltEnd..TagEnd], plain, NameOf(record));
            return Encoding.UTF8.GetString(plain);
        }

        if (Interlocked.Exchange(ref _hasLogged, 1) == 0) LogKeyMissing(record);
        throw new CryptographicException($"The key of '{record}' is not in Actors:Storage:SecretKeys.");
    }

    private static AesGcm Create(byte[] key, ReadOnlySpan<byte> salt) => new(HMACSHA256.HashData(key, salt), TagEnd - SaltEnd);

    private static byte[] NameOf(RecordKey record) => Encoding.UTF8.GetBytes($"{record.Kind}\0{record.Key}");

    [LoggerMessage(Level = LogLevel.Error, Message = "'{Record}' is encrypted with a key that this silo does not have. Add the key to Actors:Storage:SecretKeys. This is logged once.")]
    private partial void LogKeyMissing(RecordKey record);
}

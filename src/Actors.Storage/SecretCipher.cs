using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Encrypts states and events that contain a secret, each as a whole. It can be read only as a part of its own record.</summary>
internal sealed partial class SecretCipher(IReadOnlyList<string> keys, ILogger logger)
{
    /// <inheritdoc cref="TextCipher.Prefix"/>
    internal const string Prefix = TextCipher.Prefix;

    private const string Mark = TextCipher.Mark;
    private const int HashLength = 32;

    private readonly TextCipher _texts = new(keys);
    private int _hasLogged;

    internal bool HasKeys => _texts.HasKeys;

    /// <summary>Whether a text was read whose key this silo lacks.</summary>
    internal bool HasMissedKey => Volatile.Read(ref _hasLogged) == 1;

    /// <summary>Whether a write has a secret that a silo with a key would encrypt.</summary>
    internal static bool HasSecret(RecordWrite write)
    {
        if (!StoredKind.Of(write.Key.Kind).IsEncrypted) return false;
        return IsPlainSecret(write.State)
            || write.Events.Any(static one => IsPlainSecret(one.Data))
            || write.Receipts.Any(static one => IsPlainSecret(one.Reply));

        static bool IsPlainSecret(string text) => text.Contains(Mark, StringComparison.Ordinal) && MarkOfSecret().IsMatch(text);
    }

    /// <summary>All receipts are encrypted, with the hash of their request, from which a short secret could be guessed.</summary>
    internal RecordWrite Encrypt(RecordWrite write) => !_texts.HasKeys || !StoredKind.Of(write.Key.Kind).IsEncrypted ? write : write with
    {
        State = EncryptIfSecret(write.Key, write.State),
        Events = [.. write.Events.Select(one => EncryptIfSecret(write.Key, one))],
        Receipts = [.. write.Receipts.Select(one => one with { BodyHash = ReceiptMarks.ToId(one.Reply), Reply = Encrypt(write.Key, $"{one.BodyHash:N}{one.Reply}") })],
    };

    internal StoredRecord Decrypt(StoredRecord stored) => Decrypt(stored.Key, stored.State) is { } state ? stored with { State = state } : stored;

    /// <summary>Returns a row with an empty state if its key is missing, or its text was changed.</summary>
    internal StoredRecord DecryptOrEmpty(StoredRecord stored)
    {
        if (!TextCipher.IsEncrypted(stored.State)) return stored;
        try
        {
            return stored with { State = _texts.Decrypt(NameOf(stored.Key), stored.State) ?? "" };
        }
        catch (CryptographicException)
        {
            return stored with { State = "" };
        }
    }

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

    private string Encrypt(RecordKey record, string text) => _texts.Encrypt(NameOf(record), text);

    /// <summary>Whether a text is not encrypted, or with one of the keys.</summary>
    internal bool HasKeyOf(string text) => !TextCipher.IsEncrypted(text) || _texts.HasKeyOf(text);

    /// <summary>Returns null if the text is not encrypted.</summary>
    internal string? Decrypt(RecordKey record, string text)
    {
        if (!TextCipher.IsEncrypted(text)) return null;
        if (_texts.Decrypt(NameOf(record), text) is { } plain) return plain;

        if (Interlocked.Exchange(ref _hasLogged, 1) == 0) LogKeyMissing(record);
        throw new CryptographicException($"The key of '{record}' is not in Actors:Storage:SecretKeys.");
    }

    private static byte[] NameOf(RecordKey record) => Encoding.UTF8.GetBytes($"{record.Kind}\0{record.Key}");

    /// <summary>The mark as the name of a member, also in JSON that is inside a string, or at the start of a grain's state.</summary>
    [GeneratedRegex("""^\$actors-secret |\$actors-secret(\\*"|\\+u0022)(\s|\\+[nrt])*:""")]
    private static partial Regex MarkOfSecret();

    [LoggerMessage(Level = LogLevel.Error, Message = "'{Record}' is encrypted with a key that this silo does not have. Add the key to Actors:Storage:SecretKeys. This is logged once.")]
    private partial void LogKeyMissing(RecordKey record);
}

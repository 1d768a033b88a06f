using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Actors.Storage;

namespace Actors.GrainStorage;

/// <summary>
/// Returns the record key of a grain's state. The kind contains the grain type and the state name, so that two grain classes never
/// share a row. The key is the grain's key as exact text, so that "cafe", "CAFE" and "0cafe" are three grains. Text that a record key
/// cannot contain is replaced by a hash with a prefix that no plain text has.
/// </summary>
internal static class GrainRecordKeys
{
    private const string HashPrefix = "%sha256-";

    // One entry per grain class and state.
    private static readonly ConcurrentDictionary<(GrainType Type, string State), string> Kinds = new();

    internal static RecordKey Of(GrainId grain, string stateName)
    {
        var key = grain.Key.ToString()!;
        return RecordKey.Create(
            Kinds.GetOrAdd((grain.Type, stateName), static names => KindOf(names.Type.ToString()!, names.State)),
            Names.Validate("key", key) is null && !key.StartsWith(HashPrefix, StringComparison.Ordinal) ? key : HashPrefix + Hash(key));
    }

    private static string KindOf(string type, string stateName)
    {
        var plain = $"grain/{type}/{stateName}";
        return IsPlain(type) && IsPlain(stateName) && plain.Length <= RecordKey.KindLengthMax ? plain : $"grain/{Hash($"{type}\0{stateName}")}";
    }

    private static bool IsPlain(string name) => name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    // UTF-16 bytes also distinguish strings with lone surrogates.
    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.Unicode.GetBytes(text)));
}

/// <summary>
/// Converts a serialized state to the text of a record. Text is kept as it is. Other bytes become base64 with a prefix, and so does text that
/// would be mistaken for base64 or for a cleared state.
/// </summary>
internal static class GrainStateText
{
    /// <summary>The text of a record whose state was cleared.</summary>
    internal const string Cleared = "cleared";

    private const string Prefix = "base64:";

    internal static string Write(BinaryData state)
    {
        var bytes = state.ToMemory().Span;

        // Texts that the store has encrypted begin with "$".
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0) && !bytes.StartsWith("base64:"u8) && !bytes.StartsWith("$"u8) && !bytes.SequenceEqual("cleared"u8)
            ? Encoding.UTF8.GetString(bytes)
            : Prefix + Convert.ToBase64String(bytes);
    }

    internal static BinaryData Read(string text)
        => text.StartsWith(Prefix, StringComparison.Ordinal) ? new BinaryData(Convert.FromBase64String(text[Prefix.Length..])) : new BinaryData(text);
}

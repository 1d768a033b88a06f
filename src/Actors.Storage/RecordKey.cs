using System.Buffers;
using System.Diagnostics;

namespace Actors.Storage;

/// <summary>
/// Identifies a record. <see cref="Kind"/> is its type ("lock", "role", "entity/stock", "saga/place-order"), and <see cref="Key"/> its
/// name. Both are compared as exact text.
/// </summary>
[DebuggerDisplay("{ToString()}")]
internal readonly record struct RecordKey : IComparable<RecordKey>
{
    /// <summary>The maximum length of a kind, in characters.</summary>
    public const int KindLengthMax = 200;

    private static readonly SearchValues<char> KindCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./");

    private RecordKey(string kind, string key)
    {
        Kind = kind;
        Key = key;
    }

    /// <summary>The type of the record: 1 to 200 characters of a-z, A-Z, 0-9, '-', '_', '.', '/'.</summary>
    public string Kind { get; }

    /// <summary>The name of the record: 1 to 512 bytes of UTF-8 without control characters and '/'.</summary>
    public string Key { get; }

    /// <summary>The slot of the key; see <see cref="Slots"/>.</summary>
    public short Slot => Slots.Of(Key);

    /// <exception cref="ArgumentException">The kind or the key is invalid. The message says why, and what is allowed.</exception>
    public static RecordKey Create(string kind, string key)
    {
        if (string.IsNullOrEmpty(kind) || kind.Length > KindLengthMax || kind.AsSpan().ContainsAnyExcept(KindCharacters))
        {
            throw new ArgumentException(
                $"The kind '{kind}' is invalid. Use 1 to {KindLengthMax} characters of a-z, A-Z, 0-9, '-', '_', '.' and '/'.", nameof(kind));
        }

        if (KeyRules.Validate(key) is { } wrong)
        {
            throw new ArgumentException($"The key is invalid: {wrong}. Use {KeyRules.Allowed}.", nameof(key));
        }

        return new RecordKey(kind, key);
    }

    /// <summary>Orders by kind, then by key, both by UTF-16 unit: the order of the rows in a batch.</summary>
    public int CompareTo(RecordKey other)
    {
        var byKind = string.CompareOrdinal(Kind, other.Kind);
        return byKind != 0 ? byKind : string.CompareOrdinal(Key, other.Key);
    }

    public override string ToString() => $"{Kind}/{Key}";

    public static bool operator <(RecordKey left, RecordKey right) => left.CompareTo(right) < 0;

    public static bool operator <=(RecordKey left, RecordKey right) => left.CompareTo(right) <= 0;

    public static bool operator >(RecordKey left, RecordKey right) => left.CompareTo(right) > 0;

    public static bool operator >=(RecordKey left, RecordKey right) => left.CompareTo(right) >= 0;
}

using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Actors.Storage;

/// <summary>
/// Assigns keys to 1,024 slots: XxHash3 with seed 0 of a part of the key, modulo 1,024. That part is the text in the first <c>{...}</c>
/// if there is one that is not empty, otherwise the whole key. So keys with the same tag in braces share a slot, and thereby a
/// database. <see cref="HashVersion"/> is recorded in every database: the hash must never change for stored records.
/// </summary>
internal static class Slots
{
    public const int Count = 1024;

    public const int HashVersion = 1;

    public static short Of(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var partition = Partition(key);
        Span<byte> utf8 = stackalloc byte[KeyRules.KeyBytesMax * 3];
        var length = Encoding.UTF8.GetBytes(partition, utf8);
        return (short)(XxHash3.HashToUInt64(utf8[..length]) % Count);
    }

    private static ReadOnlySpan<char> Partition(string key)
    {
        var open = key.IndexOf('{', StringComparison.Ordinal);
        if (open < 0) return key;
        var close = key.IndexOf('}', open + 1);
        return close > open + 1 ? key.AsSpan(open + 1, close - open - 1) : key;
    }
}

/// <summary>The slots from <see cref="First"/> to <see cref="Last"/>, inclusive.</summary>
internal readonly record struct SlotRange(short First, short Last)
{
    public static SlotRange All { get; } = new(0, Slots.Count - 1);

    /// <summary>The slots of a spare database.</summary>
    internal static SlotRange None { get; } = new(0, -1);

    internal bool IsEmpty => Last < First;

    public bool Contains(short slot) => slot >= First && slot <= Last;

    /// <summary>Returns the slots in both ranges, or null if there are none.</summary>
    public SlotRange? Intersect(SlotRange other)
    {
        var first = Math.Max(First, other.First);
        var last = Math.Min(Last, other.Last);
        return first <= last ? new SlotRange(first, last) : null;
    }

    /// <summary>Divides all slots into <paramref name="parts"/> consecutive ranges of nearly equal size.</summary>
    public static IReadOnlyList<SlotRange> Split(int parts)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parts, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(parts, Slots.Count);
        return [.. Enumerable.Range(0, parts).Select(part => new SlotRange(
            (short)(part * Slots.Count / parts),
            (short)(((part + 1) * Slots.Count / parts) - 1)))];
    }

    /// <summary>Returns <see cref="None"/> for any text that is no range.</summary>
    internal static SlotRange Parse(string? text) => text?.Split('-') is [var first, var last]
        ? new SlotRange(short.Parse(first, CultureInfo.InvariantCulture), short.Parse(last, CultureInfo.InvariantCulture))
        : None;

    public override string ToString() => this == None ? "none" : $"{First}-{Last}";
}

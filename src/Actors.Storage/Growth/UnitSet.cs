using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Storage;

/// <summary>An immutable set of units. A unit is what has one owner: a slot, or the locks of a slot. Written as "0-511,700".</summary>
[JsonConverter(typeof(TextConverter))]
internal sealed class UnitSet : IReadOnlyCollection<int>
{
    /// <summary>The number of all units.</summary>
    internal const int Size = 2 * Slots.Count;

    private const int WordBits = 64;

    private readonly ulong[] _words;

    private UnitSet(ulong[] words)
    {
        _words = words;
        Count = words.Sum(BitOperations.PopCount);
    }

    public int Count { get; }

    internal static UnitSet Empty { get; } = Of([]);

    internal static UnitSet All { get; } = Between(0, Size - 1);

    internal static UnitSet AllLocks { get; } = Between(Slots.Count, Size - 1);

    internal bool IsEmpty => Count == 0;

    internal UnitSet WithoutLocks => Except(AllLocks);

    internal UnitSet Locks => Intersect(AllLocks);

    /// <summary>The slots whose locks are in the set.</summary>
    internal UnitSet SlotsOfLocks => Of(Locks.Select(unit => unit - Slots.Count));

    /// <summary>The locks of the slots that are in the set.</summary>
    internal UnitSet LocksOfSlots => Of(WithoutLocks.Select(slot => slot + Slots.Count));

    internal static int UnitOf(RecordKey key) => key.Kind == StoredKind.Apart.Name ? key.Slot + Slots.Count : key.Slot;

    internal static UnitSet Of(IEnumerable<int> units)
    {
        var words = new ulong[Size / WordBits];
        foreach (var unit in units) words[unit / WordBits] |= 1UL << (unit % WordBits);
        return new UnitSet(words);
    }

    /// <summary>The slots of a range with their locks.</summary>
    internal static UnitSet Of(SlotRange range)
    {
        var slots = Between(range.First, range.Last);
        return slots.Union(slots.LocksOfSlots);
    }

    internal static UnitSet Between(int first, int last) => Of(Enumerable.Range(first, last - first + 1));

    internal static UnitSet Parse(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(run => Array.ConvertAll(run.Split('-'), number => int.Parse(number, CultureInfo.InvariantCulture)))
        .Aggregate(Empty, (all, ends) => all.Union(Between(ends[0], ends[^1])));

    internal bool Contains(int unit) => (_words[unit / WordBits] & (1UL << (unit % WordBits))) != 0;

    internal bool Covers(UnitSet other) => other.Except(this).IsEmpty;

    internal bool Overlaps(UnitSet other) => !Intersect(other).IsEmpty;

    internal UnitSet Union(UnitSet other) => new([.. _words.Zip(other._words, (own, theirs) => own | theirs)]);

    internal UnitSet Intersect(UnitSet other) => new([.. _words.Zip(other._words, (own, theirs) => own & theirs)]);

    internal UnitSet Except(UnitSet other) => new([.. _words.Zip(other._words, (own, theirs) => own & ~theirs)]);

    /// <summary>Leaves out the slots at both ends of a range of which the set has neither the records nor the locks.</summary>
    internal SlotRange Narrow(SlotRange range)
    {
        var (first, last) = range;
        while (first <= last && !Has(first)) first++;
        while (first <= last && !Has(last)) last--;
        return new SlotRange(first, last);

        bool Has(short slot) => Contains(slot) || Contains(slot + Slots.Count);
    }

    /// <summary>Returns the ranges of consecutive units, in order.</summary>
    internal IEnumerable<(int First, int Last)> Runs()
    {
        for (var unit = 0; unit < Size; unit++)
        {
            if (!Contains(unit)) continue;
            var first = unit;
            while (unit + 1 < Size && Contains(unit + 1)) unit++;
            yield return (first, unit);
        }
    }

    /// <summary>Returns "0" or "1" for each unit.</summary>
    internal string ToBits() => string.Concat(Enumerable.Range(0, Size).Select(unit => Contains(unit) ? '1' : '0'));

    public IEnumerator<int> GetEnumerator() => Enumerable.Range(0, Size).Where(Contains).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString()
        => string.Join(',', Runs().Select(run => run.First == run.Last ? $"{run.First}" : $"{run.First}-{run.Last}"));

    private sealed class TextConverter : JsonConverter<UnitSet>
    {
        public override UnitSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => Parse(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, UnitSet value, JsonSerializerOptions options)
            => writer.WriteStringValue(value.ToString());
    }
}

using System.Collections.Immutable;

namespace Actors.Storage.Queries;

/// <summary>Selects the rows whose entry is in one of the <paramref name="Ranges"/>, which ascend and do not overlap.</summary>
internal sealed record EntryQuery(string Kind, string Index, ImmutableArray<EntryRange> Ranges)
{
    /// <summary>The most marked rows that are read.</summary>
    internal const int MarkedMax = 200;

    /// <summary>The most keys of unreadable rows that are read.</summary>
    internal const int UnreadableMax = 20;

    /// <summary>The most marks that one statement deletes.</summary>
    internal const int DeletedMax = 1000;

    internal EntryQuery(string kind, string index, string from, string to)
        : this(kind, index, [new EntryRange(from, to)])
    {
    }

    /// <summary>Applies to all parts of the result.</summary>
    internal string KeyPrefix { get; init; } = "";

    /// <inheritdoc cref="RecordQuery.Viewer"/>
    internal string? Viewer { get; init; }

    /// <inheritdoc cref="RecordQuery.Share"/>
    internal UnitSet? Share { get; init; }

    internal bool IsDescending { get; init; }

    /// <summary>The position to continue after, inside one of the ranges.</summary>
    internal EntryPosition? After { get; init; }

    /// <summary>The most rows of all ranges that are read.</summary>
    internal int Limit { get; init; }

    internal int BytesMax { get; init; } = RecordPage.BytesMax;

    /// <summary>Whether to count the entries of the ranges.</summary>
    internal bool Counts { get; init; }

    /// <summary>Whether the rows of the ranges interleave in the result. Otherwise one range follows the other.</summary>
    internal bool IsMerged => Ranges is [{ Skipped: > 0 }, ..];

    internal RecordQuery PageSize => new() { Kind = Kind, Limit = Limit, BytesMax = BytesMax };

    /// <summary>The query for all rows of the viewer that can match.</summary>
    internal RecordQuery Visible => new() { Kind = Kind, KeyPrefix = KeyPrefix, Viewer = Viewer };

    /// <summary>How many rows of each range can be needed.</summary>
    internal int Wanted => Counts ? ViewerPlan.All : Limit;

    internal RecordQuery MarkedSize => PageSize with { Limit = MarkedMax };

    internal IComparer<StoredRecord> Order => Comparer<StoredRecord>.Create((x, y) => Compare(PositionOf(x), PositionOf(y)));

    internal EntryPosition PositionOf(StoredRecord row) => new(EntryTags.Find(row.Tags, Index) ?? "", row.Key.Key);

    internal bool Contains(string entry) => FindRange(entry) is not null;

    internal bool Matches(StoredRecord row)
    {
        var position = PositionOf(row);
        return Contains(position.Entry) && IsAfterCursor(position);
    }

    internal bool IsAfterCursor(EntryPosition position) => After is not { } after || Compare(position, after) > 0;

    /// <summary>Returns what is left of each range after <see cref="After"/>, in the direction of reading.</summary>
    internal List<EntrySeek> Seeks()
    {
        var seeks = Ranges.Select(SeekIn).OfType<EntrySeek>().ToList();
        if (IsDescending) seeks.Reverse();
        return seeks;
    }

    /// <summary>Compares two positions inside the ranges by their order in the result.</summary>
    internal int Compare(EntryPosition x, EntryPosition y)
    {
        var order = SortedPart(x.Entry).SequenceCompareTo(SortedPart(y.Entry));
        if (order == 0) order = Utf8KeyOrder.Instance.Compare(RecordKey.Create(Kind, x.Key), RecordKey.Create(Kind, y.Key));
        return IsDescending ? -order : order;
    }

    private EntrySeek? SeekIn(EntryRange range)
    {
        // No record has an empty key, so this position is before all rows of its entry.
        var whole = IsDescending
            ? new EntrySeek(new EntryPosition(range.To, ""), range.From, range.Skipped)
            : new EntrySeek(new EntryPosition(range.From, ""), range.To, range.Skipped);
        if (After is not { } after) return whole;

        var entry = string.Concat(range.From.AsSpan(0, range.Skipped), SortedPart(after.Entry));
        var place = range.Locate(entry);
        if (place == 0) return whole with { After = after with { Entry = entry } };
        var isAhead = IsDescending ? place > 0 : place < 0;
        return isAhead ? whole : null;
    }

    private ReadOnlySpan<char> SortedPart(string entry) => IsMerged ? entry.AsSpan(FindRange(entry)!.Skipped) : entry;

    private EntryRange? FindRange(string entry)
    {
        var (low, high) = (0, Ranges.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var place = Ranges[middle].Locate(entry);
            if (place == 0) return Ranges[middle];
            if (place < 0) high = middle - 1;
            else low = middle + 1;
        }

        return null;
    }
}

/// <summary>The entries that are at least <paramref name="From"/> and below <paramref name="To"/>.</summary>
/// <param name="From">The lower bound.</param>
/// <param name="To">The upper bound.</param>
/// <param name="Skipped">The length of a beginning that its entries share and the order ignores. It is 0 in all ranges, or in none.</param>
internal sealed record EntryRange(string From, string To, int Skipped = 0)
{
    /// <summary>Returns -1 for an entry below the range, 0 for one inside, and 1 for one above.</summary>
    internal int Locate(string entry)
    {
        if (string.CompareOrdinal(entry, From) < 0) return -1;
        return string.CompareOrdinal(entry, To) < 0 ? 0 : 1;
    }
}

/// <summary>One scan of the index.</summary>
/// <param name="After">The position after which it begins.</param>
/// <param name="End">The bound of the range at which it ends.</param>
/// <param name="Skipped">As in <see cref="EntryRange"/>.</param>
internal sealed record EntrySeek(EntryPosition After, string End, int Skipped);

/// <summary>The place of a row in an index.</summary>
internal readonly record struct EntryPosition(string Entry, string Key);

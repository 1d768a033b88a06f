using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>Selects sagas from the index of start times.</summary>
/// <param name="Records">The kinds, the viewer, the limits, and where to continue. Its prefix, status and tag are ignored.</param>
/// <param name="Statuses">The statuses. Each is a range of the index, for each kind.</param>
/// <param name="Order">The order.</param>
internal sealed record StartQuery(RecordQuery Records, ImmutableArray<string> Statuses, RecordOrder Order)
{
    /// <summary>The start of a record that was written without one.</summary>
    internal const long Unknown = 0;

    /// <summary>The SQL condition of the index. A query must repeat it to use the index.</summary>
    internal static readonly string IsIndexed = $"kind between '{StoredKind.Sorted.Name}' and '{StoredKind.Sorted.Name[..^1]}0'";

    /// <summary>The earliest start, in ticks.</summary>
    internal long First { get; init; } = Unknown + 1;

    /// <summary>The latest start, in ticks.</summary>
    internal long Last { get; init; } = DateTimeOffset.MaxValue.UtcTicks;

    /// <summary>The start of the record to continue after. The order by key does not use it.</summary>
    internal long AfterStart { get; init; }

    internal RecordPosition? After => Records.After is { } key ? new RecordPosition(AfterStart, key) : null;

    /// <summary>The entry at which the reading of each range begins. No record has an empty key.</summary>
    internal (long Start, string Key) Seek
    {
        get
        {
            var edge = Order == RecordOrder.NewestFirst ? (Last + 1, "") : (First, "");
            if (Order == RecordOrder.ByKey || After is not { } after) return edge;
            var isInside = Order == RecordOrder.NewestFirst ? after.Start <= Last : after.Start >= First;
            return isInside ? (after.Start, after.Key.Key) : edge;
        }
    }

    /// <summary>The query for the viewer's rows of these kinds.</summary>
    internal RecordQuery Visible(int budget) => ViewerPlan.Visible(Records with { KeyPrefix = "" }, budget);

    internal StartQuery Continue(RecordPosition after)
        => this with { Records = Records with { After = after.Key }, AfterStart = after.Start };

    internal bool Matches(StoredRecord record)
        => Records.HasKind(record.Key.Kind)
            && Statuses.Contains(record.Status)
            && (Records.Viewer is null || record.Tags.Contains(Records.Viewer))
            && record.Start >= First
            && record.Start <= Last
            && IsAfterCursor(record.Position);

    internal bool IsAfterCursor(RecordPosition position) => After is not { } after || Order.Compare(position, after) > 0;
}

/// <summary>The place of a record in any order.</summary>
internal readonly record struct RecordPosition(long Start, RecordKey Key);

/// <summary>An order of records. No two have the same place in it.</summary>
internal sealed class RecordOrder : IComparer<RecordPosition>, IComparer<StoredRecord>
{
    private RecordOrder()
    {
    }

    /// <summary>By kind and key.</summary>
    internal static RecordOrder ByKey { get; } = new();

    /// <summary>By start, key and kind.</summary>
    internal static RecordOrder OldestFirst { get; } = new();

    internal static RecordOrder NewestFirst { get; } = new();

    public int Compare(StoredRecord? x, StoredRecord? y) => Compare(x!.Position, y!.Position);

    public int Compare(RecordPosition x, RecordPosition y)
    {
        if (this == ByKey) return Utf8KeyOrder.Instance.Compare(x.Key, y.Key);
        return this == OldestFirst ? CompareStarts(x, y) : CompareStarts(y, x);
    }

    private static int CompareStarts(RecordPosition x, RecordPosition y)
    {
        if (x.Start != y.Start) return x.Start.CompareTo(y.Start);
        if (x.Key.Key == y.Key.Key) return string.CompareOrdinal(x.Key.Kind, y.Key.Kind);
        return Utf8KeyOrder.Instance.Compare(x.Key, RecordKey.Create(x.Key.Kind, y.Key.Key));
    }
}

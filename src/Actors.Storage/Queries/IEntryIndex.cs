namespace Actors.Storage.Queries;

/// <summary>
/// The index entries of one database. For each registered index, the database itself marks a row that is created without its entry or
/// loses it, whichever build writes.
/// </summary>
internal interface IEntryIndex
{
    Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Registers an index unless it is registered. Every write that commits later is watched. Returns false if that is not possible yet.
    /// </summary>
    Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken);

    /// <summary>Replaces a registration that was read, or removes it. Returns false if it has changed since.</summary>
    Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken);

    /// <summary>Marks a row if it lacks its entry.</summary>
    Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken);

    /// <summary>Deletes some marks of a dropped index. Returns whether there were any.</summary>
    Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken);

    /// <summary>Reads all parts of the result at one moment.</summary>
    Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken);
}

/// <summary>Selects the rows whose entry is at least <paramref name="From"/> and below <paramref name="To"/>.</summary>
internal sealed record EntryQuery(string Kind, string Index, string From, string To)
{
    /// <summary>The most marked rows that are read.</summary>
    internal const int MarkedMax = 200;

    /// <summary>The most keys of unreadable rows that are read.</summary>
    internal const int UnreadableMax = 20;

    /// <summary>The most marks that one statement deletes.</summary>
    internal const int DeletedMax = 1000;

    /// <summary>Applies to all parts of the result.</summary>
    internal string KeyPrefix { get; init; } = "";

    /// <inheritdoc cref="RecordQuery.Share"/>
    internal UnitSet? Share { get; init; }

    internal bool IsDescending { get; init; }

    /// <summary>The position to continue after, inside the range.</summary>
    internal EntryPosition? After { get; init; }

    /// <summary>The most rows of the range that are read.</summary>
    internal int Limit { get; init; }

    internal int BytesMax { get; init; } = RecordPage.BytesMax;

    /// <summary>Whether to count the entries of the range.</summary>
    internal bool Counts { get; init; }

    /// <summary>The position after which the reading begins. No record has an empty key.</summary>
    internal EntryPosition Seek => After ?? new EntryPosition(IsDescending ? To : From, "");

    internal RecordQuery PageSize => new() { Kind = Kind, Limit = Limit, BytesMax = BytesMax };

    internal RecordQuery MarkedSize => PageSize with { Limit = MarkedMax };

    internal IComparer<StoredRecord> Order => Comparer<StoredRecord>.Create((x, y) => Compare(PositionOf(x), PositionOf(y)));

    internal EntryPosition PositionOf(StoredRecord row) => new(EntryTags.Find(row.Tags, Index) ?? "", row.Key.Key);

    internal bool Contains(string entry) => string.CompareOrdinal(entry, From) >= 0 && string.CompareOrdinal(entry, To) < 0;

    internal bool Matches(StoredRecord row)
    {
        var position = PositionOf(row);
        return Contains(position.Entry) && (After is not { } after || Compare(position, after) > 0);
    }

    private int Compare(EntryPosition x, EntryPosition y)
    {
        var order = string.CompareOrdinal(x.Entry, y.Entry);
        if (order == 0) order = Utf8KeyOrder.Instance.Compare(RecordKey.Create(Kind, x.Key), RecordKey.Create(Kind, y.Key));
        return IsDescending ? -order : order;
    }
}

/// <summary>The place of a row in an index.</summary>
internal readonly record struct EntryPosition(string Entry, string Key);

/// <summary>An index of one database at one moment.</summary>
/// <param name="Registration">Null if the database does not watch the index.</param>
/// <param name="Now">The database's clock.</param>
/// <param name="Page">The first rows of the range.</param>
/// <param name="Marked">The first rows that lack their entry.</param>
/// <param name="Unreadable">The first keys of rows whose entry says that they could not be read.</param>
/// <param name="Count">The number of entries in the range, if it was asked for.</param>
internal sealed record EntrySnapshot(
    IndexRegistration? Registration, DateTimeOffset Now, RecordPage Page, RecordPage Marked, IReadOnlyList<string> Unreadable, long Count);

namespace Actors.Storage;

/// <summary>Selects records to list or count. They are returned in the byte order of their keys, and show committed state only.</summary>
internal sealed record RecordQuery
{
    public const int LimitMax = 1000;

    public required string Kind { get; init; }

    /// <summary>
    /// Whether <see cref="Kind"/> is a prefix: "saga/" selects all saga definitions. The records are then ordered by kind and key.
    /// </summary>
    public bool KindIsPrefix { get; init; }

    /// <summary>A prefix of the key, or "" for all keys.</summary>
    public string KeyPrefix { get; init; } = "";

    public string? Status { get; init; }

    public string? Tag { get; init; }

    /// <summary>The tag of a tenant. Only records with it are selected, and entities without any tenant's. Null: all are.</summary>
    internal string? Viewer { get; init; }

    /// <summary>Returns only records after this one; null starts at the first.</summary>
    public RecordKey? After { get; init; }

    /// <summary>Returns only records before this one; null ends at the last.</summary>
    public RecordKey? Before { get; init; }

    /// <summary>The maximum number of records. 1 to 1,000. Default: 100.</summary>
    public int Limit { get; init; } = 100;

    /// <summary>The database stops reading when the states have this many bytes. Null: only <see cref="Limit"/> ends a page.</summary>
    internal int? BytesMax { get; init; }

    /// <summary>The units that a database answers for. Null: all of its rows, also copies that it does not own.</summary>
    internal UnitSet? Share { get; init; }

    /// <summary>The ids of lost databases. Only the others are asked, for the records that they have.</summary>
    internal IReadOnlyList<string>? Beside { get; init; }

    /// <summary>Whether a record whose encryption key is missing is returned with an empty state, instead of failing the page.</summary>
    internal bool EmptiesUndecryptable { get; init; }

    /// <summary>A database stops counting at this number. So only a result below it is exact. Null: it counts all.</summary>
    internal int? CountMax { get; init; }

    /// <summary>
    /// Whether the query must be asked for each kind: the indexes have the order of kind, status and key, so for several kinds at once the database would
    /// read all of their records.
    /// </summary>
    internal bool NeedsKinds => KindIsPrefix && Tag is null && (Status is not null || KeyPrefix.Length > 0);

    internal bool HasKind(string kind) => KindIsPrefix ? kind.StartsWith(Kind, StringComparison.Ordinal) : kind == Kind;

    /// <summary>The query for one of several pages that are in memory at the same time.</summary>
    internal RecordQuery SharedBy(int pages) => this with { BytesMax = BytesMax is { } bytes ? Math.Max(1, bytes / pages) : null };

    /// <summary>Whether records of a kind are between <see cref="After"/> and <see cref="Before"/>.</summary>
    internal bool Reaches(string kind)
        => (After is not { } after || string.CompareOrdinal(kind, after.Kind) >= 0) && (Before is not { } before || string.CompareOrdinal(kind, before.Kind) <= 0);

    /// <summary>The part of the query for one kind.</summary>
    internal RecordQuery In(string kind) => this with
    {
        Kind = kind,
        KindIsPrefix = false,
        After = After?.Kind == kind ? After : null,
        Before = Before?.Kind == kind ? Before : null,
    };
}

/// <summary>The number of records of one kind that have the same status.</summary>
internal readonly record struct StatusCount(string Kind, string Status, long Count);

/// <summary>The limits of a query, which are the same for all databases.</summary>
internal static class QueryRules
{
    internal static void Check(RecordQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (query.Limit is < 1 or > RecordQuery.LimitMax)
        {
            throw new ArgumentException($"The limit is {query.Limit}. Use 1 to {RecordQuery.LimitMax}.", nameof(query));
        }

        if (!query.KindIsPrefix && (IsOther(query.After) || IsOther(query.Before)))
        {
            throw new ArgumentException($"The query selects the kind '{query.Kind}', but starts after or ends before another kind.", nameof(query));
        }

        bool IsOther(RecordKey? bound) => bound is { } key && key.Kind != query.Kind;
    }

    internal static void Check(FeedFilter filter)
    {
        ArgumentNullException.ThrowIfNull(filter);
        if (!StoredText.CanBeKept(filter.Kind) || !StoredText.CanBeKept(filter.KeyPrefix))
        {
            throw new ArgumentException("The filter contains a NUL character or a lone surrogate. Remove it.", nameof(filter));
        }
    }

    /// <summary>Whether any record can match. Text that no database can store matches nothing, and must not be sent to one.</summary>
    internal static bool CanMatch(RecordQuery query)
        => StoredText.CanBeKept(query.Kind) && StoredText.CanBeKept(query.KeyPrefix)
            && StoredText.CanBeKept(query.Status) && StoredText.CanBeKept(query.Tag);
}

namespace Actors.Storage;

/// <summary>How a kind of record is indexed, encrypted and moved. A name that ends with '/' covers all kinds that begin with it.</summary>
internal sealed record StoredKind(string Name)
{
    // A kind with the defaults needs no row. Stored rows, indexes and triggers depend on these, so a change needs a migration.
    private static readonly StoredKind[] Table =
    [
        new("entity/") { MarksReceipts = true, ExtraTag = "actors:timer-failed", OwnerTag = "tenant:", WakesEarly = true },
        new("lock") { IsEncrypted = false, MovesApart = true },
        new("saga/") { MarksReceipts = true, RequestPrefix = "saga", HasSortKey = true, UnlistedTag = "version:" },
    ];

    private static readonly StoredKind Default = new("");

    // The schema and the drivers' SQL have room for one kind of each. A second one needs changes there, and throws here.
    internal static StoredKind Sorted { get; } = Table.Single(kind => kind.HasSortKey);

    internal static StoredKind Apart { get; } = Table.Single(kind => kind.MovesApart);

    internal static StoredKind PartlyListed { get; } = Table.Single(kind => kind.UnlistedTag is not null);

    internal static StoredKind Early { get; } = Table.Single(kind => kind.WakesEarly);

    internal static StoredKind Owned { get; } = Table.Single(kind => kind.OwnerTag is not null);

    internal static StoredKind Sender { get; } = Table.Single(kind => kind.RequestPrefix is not null);

    /// <summary>Whether its secrets and receipts are encrypted. False if the database reads its states, as for fences.</summary>
    internal bool IsEncrypted { get; init; } = true;

    /// <summary>Whether it has units of its own, so that it can stay beside the user's tables when its slots move.</summary>
    internal bool MovesApart { get; init; }

    /// <summary>Whether <see cref="IStartIndex"/> has it.</summary>
    internal bool HasSortKey { get; init; }

    /// <summary>How a tag begins that most of its records have, each at most once. It is not worth a row in the table of tags.</summary>
    internal string? UnlistedTag { get; init; }

    /// <summary>A tag that does not count against the limit of a user's tags.</summary>
    internal string? ExtraTag { get; init; }

    /// <summary>How the tags begin by which <see cref="RecordQuery.Viewer"/> filters. One does not count against the limit.</summary>
    internal string? OwnerTag { get; init; }

    /// <summary>Whether its receipts have the <see cref="ReceiptMarks"/> by which a purge finds them.</summary>
    internal bool MarksReceipts { get; init; }

    /// <summary>How the ids of its requests to other records begin, if a purge must find their receipts too.</summary>
    internal string? RequestPrefix { get; init; }

    /// <summary>Whether a sweep also finds it shortly before it is due, because its grain then waits for the moment by itself.</summary>
    internal bool WakesEarly { get; init; }

    internal static StoredKind Of(string kind)
    {
        foreach (var row in Table)
        {
            if (row.Name[^1] == '/' ? kind.StartsWith(row.Name, StringComparison.Ordinal) : kind == row.Name) return row;
        }

        return Default;
    }
}

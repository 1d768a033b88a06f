namespace Actors.Storage;

/// <summary>
/// Finds and replaces the events and receipts of single records in one database. They have no index for that, so it scans them, in chunks
/// that lock nothing. See src/Actors.Runtime/Erasure/README.md.
/// </summary>
internal interface IDatabaseEraser
{
    /// <summary>The number of rows that one statement examines.</summary>
    const int ChunkRows = 20_000;

    /// <summary>Finds the events of some records, and with their data all events of one type.</summary>
    /// <param name="records">The records, each as "kind/key".</param>
    /// <param name="type">The type.</param>
    /// <param name="cancellationToken">Cancels the scan.</param>
    IAsyncEnumerable<IReadOnlyList<FoundEvent>> FindEventsAsync(
        IReadOnlyCollection<string> records, string type, CancellationToken cancellationToken);

    /// <summary>Gives events another type and other data, and removes who caused them.</summary>
    Task ReplaceEventsAsync(IReadOnlyList<FoundEvent> events, CancellationToken cancellationToken);

    /// <summary>Finds the receipts that have one of these <see cref="ReceiptMarks"/>, also expired ones.</summary>
    IAsyncEnumerable<IReadOnlyList<FoundReceipt>> FindReceiptsAsync(IReadOnlyCollection<string> marks, CancellationToken cancellationToken);

    /// <summary>Returns the replies of those receipts that still exist, by id.</summary>
    Task<Dictionary<Guid, string>> ReadRepliesAsync(IReadOnlyList<FoundReceipt> receipts, CancellationToken cancellationToken);

    /// <summary>Replaces receipts, unless another one has taken their id.</summary>
    Task ReplaceReceiptsAsync(IReadOnlyList<(FoundReceipt Found, StoredReceipt Next)> receipts, CancellationToken cancellationToken);

    /// <summary>Removes replaced contents from the free space of the files, if the database allows that.</summary>
    Task CompactAsync(CancellationToken cancellationToken);
}

/// <summary>An event in a scan. <paramref name="Data"/> is empty unless its type was asked for.</summary>
internal readonly record struct FoundEvent(FeedPosition Position, RecordKey Key, long Version, string Type, string Data);

/// <summary>A receipt in a scan. <paramref name="ExpiresAt"/> is in the database's own unit.</summary>
internal readonly record struct FoundReceipt(Guid Id, string Marks, long ExpiresAt);

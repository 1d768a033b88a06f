namespace Actors.Storage.Queries;

/// <summary>The index entries of all databases.</summary>
internal sealed class StoreEntries(IReadOnlyList<IndexedDatabase> databases, SlotRouter router)
{
    internal IReadOnlyList<IndexedDatabase> Databases => databases;

    /// <summary>The positions in <see cref="Databases"/> of those that have slots.</summary>
    internal IEnumerable<int> Owners => router.Map.Shares.Select(share => share.Database);

    /// <summary>Reads an index in every database. Each record is in one of the results.</summary>
    internal Task<EntrySnapshot[]> ReadAsync(EntryQuery query, CancellationToken cancellation) => router.AskSharesAsync(
        (map, i, held) => databases[i].ReadAsync(query with { BytesMax = query.BytesMax / map.Shares.Length, Share = held }, cancellation),
        cancellation);
}

/// <summary>One database of a store, for queries and for the building of indexes. A row that it cannot decrypt has no state.</summary>
internal sealed class IndexedDatabase(IRecordDatabase database, IStoreDriver driver, QueryRoom room, SecretCipher cipher)
{
    internal IEntryIndex Entries => driver.Entries;

    internal async Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
    {
        var read = await room.AskAsync(() => Entries.ReadAsync(query, cancellationToken)).ConfigureAwait(false);
        return read with { Page = Decrypt(read.Page), Marked = Decrypt(read.Marked) };
    }

    internal async Task<RecordPage> ListAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var rows = await room.AskAsync(() => database.ListAsync(query, cancellationToken)).ConfigureAwait(false);
        return Decrypt(RecordPage.Take(rows, query));
    }

    private RecordPage Decrypt(RecordPage page) => page with { Records = [.. page.Records.Select(cipher.DecryptOrEmpty)] };
}

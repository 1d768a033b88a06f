namespace Actors.Storage.Queries;

/// <summary>The index entries of all databases.</summary>
internal sealed class StoreEntries(IReadOnlyList<IndexedDatabase> databases, SlotRouter router)
{
    internal IReadOnlyList<IndexedDatabase> Databases => databases;

    /// <summary>The positions in <see cref="Databases"/> of those that have slots.</summary>
    internal IEnumerable<int> Owners => router.Map.Shares.Select(share => share.Database);

    /// <summary>Whether all databases that have slots can scan their entries.</summary>
    internal bool CanScan => router.Map.Shares.All(share => databases[share.Database].Entries.Scanner is not null);

    /// <summary>Scans the records that one of the <see cref="Owners"/> has, so that a database which is down delays no other.</summary>
    internal async Task<T> ScanAsync<T>(int database, Func<IEntryScanner, UnitSet, Task<T>> scan)
    {
        var map = router.Map;

        // A slot that is on its way would otherwise have no database here until a request asks for it.
        if (!map.IsWhole) router.RefreshSoon();
        try
        {
            var held = map.Shares.FirstOrDefault(share => share.Database == database).Held ?? throw new LayoutChangedException();
            var scanner = databases[database].Entries.Scanner
                ?? throw new StoreOverloadedException("A database that was just added is not ready for scans.");
            return await scan(scanner, held).ConfigureAwait(false);
        }
        catch (LayoutChangedException)
        {
            router.RefreshSoon();
            throw;
        }
    }

    /// <summary>Reads an index in every database. Each record is in one of the results.</summary>
    internal Task<EntrySnapshot[]> ReadAsync(EntryQuery query, CancellationToken cancellation) => router.AskSharesAsync(
        (map, i, held) => databases[i].ReadAsync(query with { BytesMax = query.BytesMax / map.Shares.Length, Share = held }, cancellation),
        cancellation);
}

/// <summary>One database of a store, for queries and for the building of indexes. It returns decrypted rows.</summary>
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

    private RecordPage Decrypt(RecordPage page) => page with { Records = [.. page.Records.Select(cipher.Decrypt)] };
}

namespace Actors.Storage.Queries;

/// <summary>One database of a store, for queries and for the building of indexes. It returns decrypted rows.</summary>
internal sealed class IndexedDatabase(IRecordDatabase database, QueryRoom room, SecretCipher cipher)
{
    /// <summary>Null for other drivers than ours.</summary>
    internal IEntryIndex? Entries => database.Entries;

    internal async Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
    {
        var entries = Entries ?? throw new NotSupportedException("The driver of the database has no indexes.");
        var read = await room.AskAsync(() => entries.ReadAsync(query, cancellationToken)).ConfigureAwait(false);
        return read with { Page = Decrypt(read.Page), Marked = Decrypt(read.Marked) };
    }

    internal async Task<RecordPage> ListAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var rows = await room.AskAsync(() => database.ListAsync(query, cancellationToken)).ConfigureAwait(false);
        return Decrypt(RecordPage.Take(rows, query));
    }

    private RecordPage Decrypt(RecordPage page) => page with { Records = [.. page.Records.Select(cipher.Decrypt)] };
}

namespace Actors.Storage;

/// <summary>The start indexes of all databases as one.</summary>
internal sealed class StoreStartIndex(
    IReadOnlyList<IStoreDriver> databases, IReadOnlyList<QueryRoom> rooms, SlotRouter router, SecretCipher cipher) : IStartIndex
{
    public async Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken)
    {
        var part = query with { Records = query.Records.SharedBy(router.Map.Shares.Length) };
        var pages = await AskAllAsync(part, (index, share) => index.ListAsync(share, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        var page = RecordPage.Merge(pages, query.Order, query.Records);
        return page with { Records = [.. page.Records.Select(cipher.DecryptOrEmpty)] };
    }

    public async Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken)
        => (await AskAllAsync(query, (index, share) => index.CountAsync(share, cancellationToken), cancellationToken).ConfigureAwait(false))
            .Sum();

    // A start that is lost in a move is stored again by the next list.
    public Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken) => Task.WhenAll(records
        .GroupBy(record => router.Map.WriterOf(record.Key))
        .Where(some => some.Key != SlotMap.None)
        .Select(some => IndexOf(some.Key).SetAsync([.. some], cancellationToken)));

    private IStartIndex IndexOf(int database)
        => databases[database].Starts ?? throw new StoreOverloadedException("A database that was just added is not ready for lists.");

    private Task<T[]> AskAllAsync<T>(StartQuery query, Func<IStartIndex, StartQuery, Task<T>> ask, CancellationToken cancellationToken)
        => router.AskSharesAsync(
            (_, i, held) => rooms[i].AskAsync(() => ask(IndexOf(i), query with { Records = query.Records with { Share = held } })),
            cancellationToken);
}

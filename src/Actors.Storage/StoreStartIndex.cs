namespace Actors.Storage;

/// <summary>The start indexes of all databases as one.</summary>
internal sealed class StoreStartIndex(
    IReadOnlyList<IStartIndex> indexes, IReadOnlyList<QueryRoom> rooms, Func<RecordKey, int> databaseOf, SecretCipher cipher) : IStartIndex
{
    public async Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken)
    {
        var part = query with { Records = query.Records.SharedBy(indexes.Count) };
        var pages = await AskAllAsync(index => index.ListAsync(part, cancellationToken)).ConfigureAwait(false);
        var page = RecordPage.Merge(pages, query.Order, query.Records);
        return page with { Records = [.. page.Records.Select(cipher.Decrypt)] };
    }

    public async Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken)
        => (await AskAllAsync(index => index.CountAsync(query, cancellationToken)).ConfigureAwait(false)).Sum();

    public Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken)
        => Task.WhenAll(
            records.GroupBy(record => databaseOf(record.Key)).Select(some => indexes[some.Key].SetAsync([.. some], cancellationToken)));

    private Task<T[]> AskAllAsync<T>(Func<IStartIndex, Task<T>> query)
        => Task.WhenAll(indexes.Select((index, i) => rooms[i].AskAsync(() => query(index))));
}

using System.Collections.Immutable;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Reads all records of a query, with one page of at most <see cref="RecordPage.BytesMax"/> in memory at a time.</summary>
/// <remarks>A row that cannot be decrypted has an empty state. Read the rows with <see cref="BadRows"/>.</remarks>
internal static class RecordScans
{
    /// <summary>The limit of the query is the size of the first read.</summary>
    internal static IAsyncEnumerable<StoredRecord> ByKey(StoreListings store, RecordQuery query, CancellationToken cancellationToken)
        => ByKey(store, query, [], after: null, cancellationToken);

    /// <summary>Reads the records that have one of these statuses; all if there are none.</summary>
    internal static IAsyncEnumerable<StoredRecord> ByKey(
        StoreListings store, RecordQuery query, ImmutableArray<string> statuses, RecordKey? after, CancellationToken cancellationToken)
    {
        var bounded = query with { BytesMax = RecordPage.BytesMax, EmptiesUndecryptable = true };
        return Scan(query.Limit, (last, limit) => ReadAsync(bounded with { After = last?.Key ?? after, Limit = limit }));

        // Each status is a range of an index. A query for several at once would have to sort all of their records for every page.
        async Task<RecordPage> ReadAsync(RecordQuery page)
        {
            RecordQuery[] parts = statuses.IsEmpty
                ? [page]
                : [.. statuses.Select(status => page.SharedBy(statuses.Length) with { Status = status })];
            var pages = await Task.WhenAll(parts.Select(part => store.AskAsync(one => one.PageAsync(part, cancellationToken))));
            return RecordPage.Merge(pages, RecordOrder.ByKey, page);
        }
    }

    /// <param name="limit">The size of the first read. Later ones are larger, because a caller that needs them leaves records out.</param>
    /// <param name="read">Reads a number of records after the last one, which is null at first.</param>
    internal static async IAsyncEnumerable<StoredRecord> Scan(int limit, Func<RecordPosition?, int, Task<RecordPage>> read)
    {
        RecordPosition? last = null;
        while (true)
        {
            var page = await read(last, limit);
            foreach (var record in page.Records) yield return record;
            if (!page.HasMore) yield break;
            last = page.Records[^1].Position;
            limit = Math.Min(limit * 10, RecordQuery.LimitMax);
        }
    }
}

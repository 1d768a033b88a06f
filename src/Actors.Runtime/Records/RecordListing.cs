using System.Collections.Immutable;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Lists records from the store page by page, with the same limits for all kinds.</summary>
internal static class RecordListing
{
    /// <summary>Conditions that are not columns are checked after reading. This limits the records that one call reads.</summary>
    internal const int ScannedMax = 10_000;

    // A large record counts as several, so that the limit also bounds the bytes that a call reads.
    private const int BytesPerRecord = 4 * 1024;

    /// <summary>Returns the refusal of a key prefix, or null if it is valid.</summary>
    internal static Refusal? ValidatePrefix(string prefix) => prefix.Length == 0 ? null : Names.Validate("prefix", prefix);

    /// <summary>Reads one page, in the order of the store.</summary>
    /// <param name="store">The store.</param>
    /// <param name="query">The query, with the size of the page.</param>
    /// <param name="cursor">The cursor of the page, or null for the first one.</param>
    /// <param name="describe">Describes a record, or returns null to leave it out.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    internal static async Task<Page<T>> PageAsync<T>(
        StoreListings store, RecordQuery query, string? cursor, Func<StoredRecord, T?> describe, CancellationToken cancellationToken)
        where T : class
    {
        if (Validate(query) is { } refusal) return new Page<T>([], Refusal: refusal);
        if (!PageCursor.TryRead(query, RecordOrder.ByKey, cursor, out var after)) return new Page<T>([], Refusal: PageCursor.Invalid);
        var records = RecordScans.ByKey(store, query, [], after?.Key, cancellationToken);

        // What a tenant's list leaves out may be another tenant's.
        var isUnrestricted = Tenants.Current is null;
        return await PageAsync(
            records, RecordOrder.ByKey, query.Limit, ScannedMax, row => store.ReadOrSkip(row, describe), isOwn: _ => isUnrestricted);
    }

    /// <summary>
    /// Takes a page from a scan. It has a cursor unless the scan has ended, also if large states or the limit of the scan have kept it
    /// short. A cursor shows the id of a row, so a page ends only at an item, or at a row for which <c>isOwn</c> is true.
    /// </summary>
    internal static async Task<Page<T>> PageAsync<T>(
        IAsyncEnumerable<StoredRecord> records,
        RecordOrder order,
        int limit,
        int scannedMax,
        Func<StoredRecord, T?> describe,
        Func<StoredRecord, bool> isOwn)
        where T : class
    {
        var items = ImmutableArray.CreateBuilder<T>();
        var (bytes, scanned) = (0, 0);
        RecordPosition last = default;
        await foreach (var record in records)
        {
            var size = RecordPage.BytesOf(record);
            scanned += 1 + (size / BytesPerRecord);
            if (describe(record) is { } item)
            {
                bytes += size;
                if (items.Count > 0 && bytes > RecordPage.BytesMax) return Cut();
                items.Add(item);
            }
            else if (scanned < scannedMax || !isOwn(record))
            {
                continue;
            }

            last = record.Position;
            if (items.Count == limit || scanned >= scannedMax) return Cut();
        }

        return new Page<T>(items.ToImmutable());

        Page<T> Cut() => new(items.ToImmutable(), PageCursor.Write(last, order));
    }

    /// <summary>Returns the refusal of a query, or null if it is valid.</summary>
    internal static Refusal? Validate(RecordQuery query) => query.Limit is >= 1 and <= RecordQuery.LimitMax
        ? ValidatePrefix(query.KeyPrefix)
        : new Refusal(ActorsErrorCode.InvalidRequest, $"The limit is {query.Limit}. Use 1 to {RecordQuery.LimitMax}.");
}

using System.Text;

namespace Actors.Storage;

/// <summary>The first records of a listing, without gaps. With <paramref name="HasMore"/> it is not empty, and others may follow.</summary>
internal readonly record struct RecordPage(IReadOnlyList<StoredRecord> Records, bool HasMore)
{
    /// <summary>The bytes of states at which a page ends.</summary>
    internal const int BytesMax = 4 * 1024 * 1024;

    internal static int BytesOf(StoredRecord record) => Encoding.UTF8.GetByteCount(record.State);

    /// <summary>Takes records until the page is full. The last one may exceed the bytes, so that a page is never empty.</summary>
    internal static RecordPage Take(IEnumerable<StoredRecord> records, RecordQuery query)
    {
        var taken = new List<StoredRecord>();
        long bytes = 0;
        foreach (var record in records)
        {
            taken.Add(record);
            bytes += BytesOf(record);
            if (taken.Count == query.Limit || bytes >= query.BytesMax) return new RecordPage(taken, HasMore: true);
        }

        return new RecordPage(taken, HasMore: false);
    }

    /// <summary>
    /// Merges the pages of several listings. It ends where the first of them was cut, because records may be missing after that.
    /// </summary>
    internal static RecordPage Merge(IReadOnlyList<RecordPage> pages, IComparer<StoredRecord> order, RecordQuery query)
    {
        if (pages is [var only]) return only;
        var end = pages.Where(page => page.HasMore).Select(page => page.Records[^1]).Min(order);
        var records = pages.SelectMany(page => page.Records).Where(record => end is null || order.Compare(record, end) <= 0);
        var merged = Take(records.Order(order).DistinctBy(record => record.Key), query);
        return merged with { HasMore = merged.HasMore || end is not null };
    }
}

using System.ComponentModel;

namespace Actors.Storage;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StorageAliases
{
    [Obsolete("Use ScanDue, with which a slow database does not delay the others."), EditorBrowsable(EditorBrowsableState.Never)]
    public static async Task<IReadOnlyList<DueRecord>> ScanDueAsync(
        this IRecordStore store, SlotRange slots, int limit, CancellationToken cancellationToken)
    {
        var scans = await Task.WhenAll(store.ScanDue(slots, limit, cancellationToken)).ConfigureAwait(false);
        return [.. scans.SelectMany(records => records)];
    }

    [Obsolete("Pass the type of the event too."), EditorBrowsable(EditorBrowsableState.Never)]
    public static bool Matches(this FeedFilter filter, RecordKey key) => (filter with { Types = [] }).Matches(key, "");

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this NewEvent newEvent, out string type, out string data)
    {
        type = newEvent.Type;
        data = newEvent.Data;
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this FeedPosition position, out long transaction, out long row)
    {
        transaction = position.Transaction;
        row = position.Row;
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this FeedPage page, out IReadOnlyList<StoredEvent> events, out FeedPosition next, out bool gone)
    {
        events = page.Events;
        next = page.Next;
        gone = page.Gone;
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(
        this FeedRead read, out IReadOnlyList<(StoredEvent Event, FeedCursor Cursor)> events, out FeedCursor next, out bool gone)
    {
        events = read.Events;
        next = read.Next;
        gone = read.Gone;
    }
}

using System.Security.Cryptography;
using Actors.Records;
using Actors.Storage;

namespace Actors.Feed;

/// <summary>How far back the feed reaches.</summary>
internal static class KeptEvents
{
    /// <summary>Returns the time of the oldest event, or now if there is none. Null if no event was ever deleted.</summary>
    internal static Task<DateTimeOffset?> SinceAsync(StoreEvents store, DateTimeOffset now, CancellationToken cancellationToken)
        => store.AskAsync(one => ReadAsync(one, now, cancellationToken));

    private static async Task<DateTimeOffset?> ReadAsync(StoreEvents store, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var databases = (await store.FeedEndAsync(cancellationToken)).Positions.Keys;
        var origin = databases.Aggregate(FeedCursor.Start, (cursor, database) => cursor.With(database, FeedPosition.Origin));
        try
        {
            if (!(await store.ReadFeedAsync(origin, new FeedFilter(), limit: 1, cancellationToken)).Gone) return null;
            var oldest = await store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), limit: 1, cancellationToken);
            return oldest.Events.Select(read => read.Event.At).DefaultIfEmpty(now).Min();
        }
        catch (CryptographicException)
        {
            // The oldest event's key is missing, which the store logs. That must not hide the subscriptions that have passed it.
            return null;
        }
    }
}

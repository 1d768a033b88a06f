using System.Globalization;
using Actors.Input;
using Actors.Records;
using Actors.Storage;

namespace Actors.Feed;

/// <summary>Where readers can start; see <see cref="ReadFeed.After"/>.</summary>
internal static class FeedStarts
{
    private const int LastMax = 10_000;

    internal static Refusal Invalid { get; } = new(
        ActorsErrorCode.InvalidCursor,
        $"The cursor is invalid. Use the cursor of an event, a time such as 2026-01-31T12:00:00Z, or -1 to -{LastMax} for the last events. Leave it out to start with the next event.");

    /// <summary>Explains why a start is invalid. Only a time begins with a digit.</summary>
    internal static Refusal Refuse(string? after)
    {
        if (after?.TrimStart() is not [>= '0' and <= '9', ..]) return Invalid;
        return TimeInput.TryRead(after, out _, out var fault) ? Invalid : new Refusal(ActorsErrorCode.InvalidCursor, fault);
    }

    /// <summary>Returns the cursor for a start, or null if the text is invalid.</summary>
    internal static async Task<FeedCursor?> ResolveAsync(StoreEvents store, string? after, CancellationToken cancellationToken) => after switch
    {
        null => await store.AskAsync(one => one.FeedEndAsync(cancellationToken)),
        "" => FeedCursor.Start,
        _ when Read(after) is { } start => await store.AskAsync(one => one.FeedStartAsync(start, cancellationToken)),
        _ => FeedCursor.TryParse(after),
    };

    /// <summary>Reads a time or a number of events. Cursors are neither: they begin with a letter and have no colon.</summary>
    private static FeedStart? Read(string after)
    {
        if (after[0] == '-') return int.TryParse(after[1..], NumberStyles.None, CultureInfo.InvariantCulture, out var last) && last is >= 1 and <= LastMax ? new FeedStart(Last: last) : null;
        return TimeInput.TryRead(after, out var since, out _) ? new FeedStart(since) : null;
    }
}

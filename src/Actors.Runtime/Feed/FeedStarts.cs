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

    /// <summary>Returns the cursor for a start, or null if the text is invalid. "-N" counts the events that the query selects.</summary>
    internal static async Task<FeedCursor?> ResolveAsync(
        StoreEvents store, string? after, EventQuery query, CancellationToken cancellationToken) => after switch
        {
            null => await store.AskAsync(one => one.FeedEndAsync(cancellationToken)),
            "" => FeedCursor.Start,
            _ when ReadLast(after) is { } last
                => await store.AskAsync(one => one.History.StartOfLastAsync(query, last, cancellationToken)),
            _ when ReadTime(after) is { } start => await store.AskAsync(one => one.FeedStartAsync(start, cancellationToken)),
            _ => FeedCursor.TryParse(after),
        };

    /// <summary>Reads the number in "-N". Returns null for any other start.</summary>
    internal static int? ReadLast(string? after)
    {
        if (after is not ['-', .. var digits]) return null;
        var isNumber = int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var last);
        return isNumber && last is >= 1 and <= LastMax ? last : null;
    }

    /// <summary>A cursor is no time: it begins with a letter and has no colon.</summary>
    private static FeedStart? ReadTime(string after) => TimeInput.TryRead(after, out var since, out _) ? new FeedStart(since) : null;
}

using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Storage;

/// <summary>
/// A page of one database's feed in commit order. <see cref="Next"/> is also after events that the filter left out, so that they are
/// not read again. <see cref="Gone"/>: events after the cursor are no longer kept. <see cref="More"/>: the page ended at its limit, not at the end of
/// the feed. <see cref="Held"/>: how long an unfinished commit has held later events back.
/// </summary>
internal sealed record FeedPage(IReadOnlyList<StoredEvent> Events, FeedPosition Next, bool Gone, bool More = false, TimeSpan Held = default)
{
    /// <summary>A page ends after the event with which its data and metadata reach this many characters.</summary>
    internal const int DataLengthMax = 512 * 1024;

    /// <summary>Returns the events from an index on that fit into a page.</summary>
    internal static List<StoredEvent> Take(List<StoredEvent> events, int first, int limit)
    {
        var countMax = Math.Min(limit, events.Count - first);
        var count = 0;
        for (var length = 0L; count < countMax && length < DataLengthMax; count++) length += events[first + count].Length;
        return count == 0 ? [] : events.GetRange(first, count);
    }

    /// <summary>Leaves out the events after a position. The reader does not go back to it.</summary>
    internal FeedPage EndAt(FeedPosition end, FeedPosition readAfter)
        => new([.. Events.TakeWhile(read => read.Position <= end)], FeedPosition.Later(readAfter, end), Gone: false);
}

/// <summary>
/// Events, each with the cursor to resume after it, and the cursor of the next page. <see cref="Gone"/>: events after the cursor are no
/// longer kept. <see cref="More"/>: there may be more events already.
/// </summary>
internal sealed record FeedRead(IReadOnlyList<(StoredEvent Event, FeedCursor Cursor)> Events, FeedCursor Next, bool Gone, bool More = false)
{
    /// <summary>Whether no event is left before <see cref="FeedFilter.Until"/>.</summary>
    internal bool IsLast { get; init; }
}

/// <summary>Where a reader starts: with the events since a time.</summary>
internal readonly record struct FeedStart(DateTimeOffset Since);

/// <summary>
/// Selects events. A <see cref="Kind"/> includes the kinds below it: "entity" selects all entity types. Null selects everything.
/// </summary>
internal sealed record FeedFilter(string? Kind = null, string KeyPrefix = "")
{
    /// <summary>The types of events; empty for all.</summary>
    public ImmutableArray<string> Types { get; init; } = [];

    /// <summary>The slots of the keys.</summary>
    public SlotRange Slots { get; init; } = SlotRange.All;

    /// <summary>Whether to leave the events of the last moments for the next read. This saves a query if the reader waits for more anyway.</summary>
    public bool MayLag { get; init; }

    /// <summary>Whether to continue after an event that a recovered database has lost, if no other event is skipped by that.</summary>
    internal bool PassesLostEvents { get; init; }

    /// <summary>The cursor at which reading ends; null for none.</summary>
    internal FeedCursor? Until { get; init; }

    internal EventMatch Match => new(Kind, Types, KeyPrefix);

    public bool Matches(RecordKey key, string type)
        => Match.Includes(key.Kind, key.Key, type) && (Slots == SlotRange.All || Slots.Contains(key.Slot));
}

/// <summary>An event as read from the feed. <see cref="Data"/> is JSON text.</summary>
internal sealed record StoredEvent
{
    public required FeedPosition Position { get; init; }

    /// <summary>Identifies the event for all readers, also after its database was restored from a backup.</summary>
    public required Guid Id { get; init; }

    public required RecordKey Key { get; init; }

    /// <summary>The version of the record after the commit that wrote this event.</summary>
    public required long Version { get; init; }

    public required string Type { get; init; }

    public required string Data { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>Who caused it; "" if nobody is known.</summary>
    public string By { get; init; } = "";

    /// <summary>The <see cref="NewEvent.Metadata"/> with which it was written.</summary>
    public string? Metadata { get; init; }

    /// <summary>The characters that count towards the size of a page.</summary>
    internal int Length => Data.Length + (Metadata?.Length ?? 0);
}

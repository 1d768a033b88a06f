using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>An event that a lane has read and not yet delivered.</summary>
internal sealed class PendingEvent
{
    internal required FeedEvent Event { get; init; }

    internal required KeyQueue Key { get; init; }

    /// <summary>The cursor from which the event can be read again.</summary>
    internal required string Before { get; init; }

    /// <summary>Rises in the order of reading.</summary>
    internal required long Sequence { get; init; }

    /// <summary>When it stops waiting for other events of a batch.</summary>
    internal TimeSpan BatchDue { get; init; }

    /// <summary>Its place in the window; null if the position has passed it.</summary>
    internal LinkedListNode<PendingEvent>? Node { get; set; }

    /// <summary>The characters of its data and its context.</summary>
    internal int Length => Event.Length;

    internal bool IsInFlight { get; set; }

    /// <summary>Whether it is delivered alone, because its batch has failed.</summary>
    internal bool IsSuspect { get; set; }

    /// <summary>Describes a backlog of this event alone.</summary>
    internal FailedEvent ToBacklog() => new()
    {
        Id = Event.Id,
        Kind = Event.Kind,
        Key = Event.Key,
        Type = Event.Type,
        At = Event.At,
        Error = "",
        Attempts = 0,
        After = Before,
        Cursor = Event.Cursor,
    };
}

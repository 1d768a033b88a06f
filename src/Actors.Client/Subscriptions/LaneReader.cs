using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>Reads the events of a lane, and keeps those that are not handled yet.</summary>
internal sealed class LaneReader(EventSelection selection, int lane, ActorsClient actors)
{
    private const int PageSize = 1000;

    private readonly List<FeedEvent> _events = [];
    private string _next = "";

    /// <summary>The events that were read and are not handled yet.</summary>
    internal IReadOnlyList<FeedEvent> Events => _events;

    /// <summary>The cursor before the first of <see cref="Events"/>, or where the lane continues if there are none.</summary>
    internal string Position { get; private set; } = "";

    /// <summary>Whether there may be more events already.</summary>
    internal bool HasMore { get; private set; }

    /// <summary>Continues at another position.</summary>
    internal void Seek(string position)
    {
        _events.Clear();
        (Position, _next, HasMore) = (position, position, false);
    }

    /// <summary>Reads more events, or waits for the next one. Returns why the lane cannot continue; otherwise null.</summary>
    internal async Task<string?> ReadAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        var batch = await ReadAsync(selection, _next, wait, cancellationToken).ConfigureAwait(false);
        if (batch.Refusal is not null) return SubscriptionRules.EventsLost;
        _events.AddRange(batch.Events);
        (_next, HasMore) = (batch.Next, batch.HasMore);
        if (_events.Count == 0) Position = _next;
        return null;
    }

    /// <summary>Removes the first events, which need not be read again.</summary>
    internal void Advance(int count)
    {
        if (count == 0) return;
        Position = count == _events.Count ? _next : _events[count - 1].Cursor;
        _events.RemoveRange(0, count);
    }

    /// <summary>Reads other events of the lane.</summary>
    internal Task<FeedBatch> ReadAsync(EventSelection events, string after, TimeSpan wait, CancellationToken cancellationToken) => actors.Events.ReadAsync(
        new ReadFeed
        {
            After = after,
            Kind = events.Kind,
            Prefix = events.Prefix,
            Types = events.Types,
            Lane = new FeedLane(lane, SubscriptionRules.Lanes),
            Limit = PageSize,
            Wait = wait,
        },
        cancellationToken);
}

using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>What <see cref="LaneMachine"/> wants to be done next.</summary>
internal abstract record LaneAction
{
    private LaneAction()
    {
    }

    /// <summary>Send a report. Give the machine the reply before any other input, or not at all.</summary>
    internal sealed record Sync(SyncLane Report) : LaneAction;

    /// <summary>Begin to read a page of the feed: the next events of the lane, or the <paramref name="Backlog"/> of one key.</summary>
    internal sealed record Read(EventSelection Events, string After, TimeSpan WaitMax, BacklogRead? Backlog = null) : LaneAction;

    /// <summary>Begin to deliver one event, or a batch.</summary>
    internal sealed record Deliver(IReadOnlyList<PendingEvent> Pending, DeliveryKind Kind) : LaneAction
    {
        internal IReadOnlyList<FeedEvent> Events => field ??= Pending is [var only] ? [only.Event] : [.. Pending.Select(one => one.Event)];

        /// <summary>The epoch of the subscription in which the events were read.</summary>
        internal long? Epoch { get; init; }

        internal bool IsRetry => Kind is DeliveryKind.Retry or DeliveryKind.OverdueRetry or DeliveryKind.OperatorRetry;
    }

    /// <summary>Wait for an input, until a time at most. With <paramref name="NeedsPermit"/>, a delivery could begin.</summary>
    internal sealed record Wait(TimeSpan Until, bool NeedsPermit) : LaneAction;

    /// <summary>The lane has stopped, and its progress is saved.</summary>
    internal sealed record End : LaneAction;
}

/// <summary>A backlog as it was when its read began.</summary>
/// <param name="Key">The key that has it.</param>
/// <param name="LastId">The id of its last event.</param>
/// <param name="Until">The lane's position, which is after all of its events.</param>
internal sealed record BacklogRead(KeyQueue Key, Guid LastId, string Until);

/// <summary>Why events are delivered.</summary>
internal enum DeliveryKind
{
    /// <summary>An event that has not failed.</summary>
    Single,

    /// <summary>Events that were gathered for a batch.</summary>
    Batch,

    /// <summary>A failed event whose delay is over.</summary>
    Retry,

    /// <summary>A retry that was postponed for so long that the failures of other keys must no longer hold it back.</summary>
    OverdueRetry,

    /// <summary>A failed event that an operator wants to be sent now.</summary>
    OperatorRetry,
}

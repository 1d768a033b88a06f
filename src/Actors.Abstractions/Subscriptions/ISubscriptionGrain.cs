using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>
/// Keeps the progress of one subscription. The subscribers read and handle the events themselves, and report here. The keys are divided into
/// <see cref="SubscriptionRules.Lanes"/> lanes, each with one owner at a time.
/// </summary>
[Alias("Actors.Subscriptions.ISubscriptionGrain")]
internal interface ISubscriptionGrain : IRecordGrain
{
    /// <summary>Creates the subscription, unless it exists. Then the selection of events and the destination are replaced.</summary>
    [Alias("Open")]
    Task<SubscriptionReply> OpenAsync(OpenSubscription command, CancellationToken cancellationToken);

    /// <summary>Reports the progress of a lane, and returns how to continue.</summary>
    [Alias("Sync")]
    Task<SubscriptionReply> SyncAsync(SyncLane command, CancellationToken cancellationToken);

    /// <summary>Carries out an operator's action. Returns when it is durable.</summary>
    [Alias("Act")]
    Task<SubscriptionReply> ActAsync(ActOnSubscription command, CancellationToken cancellationToken);

    /// <summary>Forgets the subscription. If subscribers still run, they create it again. Returns whether there was one.</summary>
    [Alias("Delete")]
    Task<bool> DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Returns the subscription with its lag, or null if it does not exist.</summary>
    [Alias("Describe")]
    Task<SubscriptionDescription?> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>Creates a subscription.</summary>
/// <param name="Events">The events that its subscribers handle.</param>
/// <param name="From">Where it starts, as <see cref="Feed.ReadFeed.After"/>.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.OpenSubscription")]
public sealed record OpenSubscription([property: Id(0)] EventSelection Events, [property: Id(1)] string? From)
{
    /// <summary>Where silos deliver the events. Null: subscribers handle them, in the processes that add them.</summary>
    [Id(2)]
    public Destination? To { get; init; }

    /// <summary>The version that the subscription must have; null for any version, and if there may be none.</summary>
    [Id(3)]
    public long? IfVersion { get; init; }

    /// <summary>Exactly what a subscriber handles, if that is known. The selection that is read from the feed covers them all.</summary>
    [Id(4)]
    internal ImmutableList<EventSelection>? Filters { get; init; }

    /// <summary>Whether <see cref="From"/> is the start of the subscriber's host, and no time that a user has chosen.</summary>
    [Id(5)]
    internal bool StartsWithHost { get; init; }

    /// <summary>
    /// The start of the subscriber's host, if that has begun to work before its selection was stored; otherwise null. Such a command
    /// changes the selection only if it adds events, and goes back for those that were passed over since then.
    /// </summary>
    [Id(6)]
    internal DateTimeOffset? LateSince { get; init; }
}

/// <summary>The progress of one lane, from its owner.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SyncLane")]
internal sealed record SyncLane
{
    /// <summary>The number of the lane, from 0.</summary>
    [Id(0)]
    public required int Lane { get; init; }

    /// <summary>The owner's term. An earlier owner is refused, so a process that was frozen cannot move the lane back.</summary>
    [Id(1)]
    public required long Term { get; init; }

    /// <summary>The <see cref="LaneProgress.Epoch"/> that the report is about. A report about an earlier one changes nothing.</summary>
    [Id(2)]
    public long Epoch { get; init; }

    /// <summary>All events up to this cursor were handled, have failed, or wait behind a failed one. Null: no progress.</summary>
    [Id(3)]
    public string? Position { get; init; }

    /// <summary>Events that have failed, and earlier ones behind which more events wait now.</summary>
    [Id(4)]
    public ImmutableArray<FailedEvent> Failed { get; init; } = [];

    /// <summary>Failed events that were handled in the meantime, with all that waited behind them.</summary>
    [Id(5)]
    public ImmutableArray<FailedEvent> Resolved { get; init; } = [];

    /// <summary>Why the lane cannot continue, such as deleted events. The whole subscription then stops.</summary>
    [Id(6)]
    public string? Fault { get; init; }

    /// <summary>The <see cref="LaneProgress.Reports"/> that the owner knows. A repeat that arrives late, after newer reports, changes nothing.</summary>
    [Id(7)]
    public long Reports { get; init; }

    /// <summary>With <see cref="Position"/>: whether the owner has found no selected event after it.</summary>
    [Id(8)]
    internal bool IsIdle { get; init; }

    /// <summary>Whether the owner relies on the configuration in the reply, which the store must then confirm.</summary>
    [Id(9)]
    internal bool Confirms { get; init; }
}

/// <summary>An operator's action on a subscription.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.ActOnSubscription")]
public sealed record ActOnSubscription
{
    /// <summary>The action.</summary>
    [Id(0)]
    public required SubscriptionVerb Verb { get; init; }

    /// <summary>The reason, which is shown with the subscription. At most 500 characters.</summary>
    [Id(1)]
    public string? Reason { get; init; }

    /// <summary>The version that the subscription must have; null for any version.</summary>
    [Id(2)]
    public long? IfVersion { get; init; }

    /// <summary>
    /// Required for <see cref="SubscriptionVerb.Seek"/>: a time, a cursor, "" for the oldest event, or "next" to skip all stored events.
    /// </summary>
    [Id(3)]
    public string? To { get; init; }

    /// <summary>The failed event to skip or to retry. Null retries all.</summary>
    [Id(4)]
    public Guid? EventId { get; init; }

    /// <summary>
    /// Identifies the request over all its attempts, 1 to 200 characters. A repeat within a day changes nothing. Default: null, a
    /// new id for each call, which covers the retries within the call.
    /// </summary>
    [Id(5)]
    public string? RequestId { get; init; }
}

/// <summary>The actions that an operator can take.</summary>
public enum SubscriptionVerb
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>Handle no more events until the subscription is resumed.</summary>
    Pause = 1,

    /// <summary>Continue after a pause.</summary>
    Resume = 2,

    /// <summary>Continue at another position. Failed events are forgotten.</summary>
    Seek = 3,

    /// <summary>Retry one failed event, or all.</summary>
    Retry = 4,

    /// <summary>
    /// Give up one failed event, and continue with those that wait behind it. For the last event that a saga has refused: remove the
    /// warning about such events.
    /// </summary>
    Skip = 5,
}

using System.Collections.Immutable;
using Actors.Calls;

namespace Actors.Feed;

/// <summary>Reads events for callers without access to the database: clients and front ends.</summary>
[Alias("Actors.Feed.IFeedGrain")]
internal interface IFeedGrain : IGrainWithStringKey
{
    /// <summary>Returns the events after a cursor. If there are none yet, waits up to <see cref="ReadFeed.Wait"/>.</summary>
    [Alias("Read"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<FeedBatch> ReadAsync(ReadFeed request, CancellationToken cancellationToken);

    /// <summary>Returns a page of past events, newest first. They have no cursors of their own.</summary>
    [Alias("ReadHistory")]
    Task<Page<FeedEvent>> ReadHistoryAsync(ReadHistory request, CancellationToken cancellationToken);
}

/// <summary>Selects the events to read.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Feed.ReadFeed")]
public sealed record ReadFeed
{
    /// <summary>
    /// Where to start: after the event or batch with this cursor; with the events since a time such as "2026-01-31T12:00:00Z"; or with the last N
    /// matching events, 1 to 10,000, written as "-N". "" starts at the first event that is kept, null at the next one.
    /// </summary>
    /// <remarks>The last N events are searched among the newest two million of each database. All lanes together get N.</remarks>
    [Id(0)]
    public string? After { get; init; }

    /// <summary>A kind of record such as "lock" or "entity/stock", a group of kinds such as "entity", or null for all.</summary>
    [Id(1)]
    public string? Kind { get; init; }

    /// <summary>A prefix of the key, or "" for all keys.</summary>
    [Id(2)]
    public string Prefix { get; init; } = "";

    /// <summary>The maximum number of events to examine. 1 to 1,000. Default: 100.</summary>
    [Id(3)]
    public int Limit { get; init; } = 100;

    /// <summary>How long to wait for the first event. 0 to 5 s. Default: 0.</summary>
    [Id(4)]
    public TimeSpan Wait { get; init; }

    /// <summary>Types of events such as "lock-expired", or none for all. "audit" stands for all <see cref="AuditEvents"/>.</summary>
    [Id(5)]
    public ImmutableArray<string> Types { get; init; } = [];

    /// <summary>Reads only one lane, which contains a part of the keys. Null: all keys.</summary>
    [Id(6)]
    public FeedLane? Lane { get; init; }

    /// <summary>
    /// Whether to continue after an event that a restore has lost. A subscription's progress can be in another database than the event.
    /// </summary>
    [Id(7)]
    internal bool PassesLostEvents { get; init; }

    /// <summary>
    /// The cursor at which reading ends; null for none. Such a read passes lost events too.
    /// </summary>
    [Id(8)]
    internal string? Until { get; init; }

    /// <summary>Whether the reply has <see cref="FeedBatch.Now"/>, which costs a read.</summary>
    [Id(9)]
    internal bool AsksForTime { get; init; }
}

/// <summary>A batch of events in commit order.</summary>
/// <param name="Events">The events; may be empty.</param>
/// <param name="Next">The cursor to read the next batch.</param>
/// <param name="Refusal">Why the request was refused, such as an invalid or expired cursor; otherwise null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Feed.FeedBatch")]
public sealed record FeedBatch(
    [property: Id(0)] ImmutableArray<FeedEvent> Events,
    [property: Id(1)] string Next,
    [property: Id(2)] Refusal? Refusal = null)
{
    /// <summary>Whether there may be more events already. If not, the reader has caught up.</summary>
    [Id(3)]
    public bool HasMore { get; init; }

    /// <summary>Whether no event is left before <see cref="ReadFeed.Until"/>.</summary>
    [Id(4)]
    internal bool IsLast { get; init; }

    /// <summary>The time by the database's clock, if the request has asked for it.</summary>
    [Id(5)]
    internal DateTimeOffset? Now { get; init; }
}

/// <summary>One of several lanes that divide the keys, each with nearly the same number. All events of a key are in the same lane.</summary>
/// <param name="Number">The number of the lane, from 0.</param>
/// <param name="Count">The number of lanes, 1 to 1,024.</param>
[GenerateSerializer, Immutable, Alias("Actors.Feed.FeedLane")]
public readonly record struct FeedLane([property: Id(0)] int Number, [property: Id(1)] int Count);

using System.Collections.Immutable;

namespace Actors.Feed;

/// <summary>An event: a committed change of a record.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Feed.FeedEvent")]
public sealed record FeedEvent
{
    /// <summary>
    /// The <see cref="Type"/> of an event that a purge has emptied or written. A subscription delivers it only if it names this type.
    /// </summary>
    public const string PurgedType = "$purged";

    /// <summary>The cursor to resume after this event.</summary>
    [Id(0)]
    public required string Cursor { get; init; }

    /// <summary>The kind of record, such as "entity/stock".</summary>
    [Id(1)]
    public required string Kind { get; init; }

    /// <summary>The record's key.</summary>
    [Id(2)]
    public required string Key { get; init; }

    /// <summary>The record's version after the commit.</summary>
    [Id(3)]
    public required long Version { get; init; }

    /// <summary>The type of the event, such as "lock-broken": past tense, in kebab case.</summary>
    [Id(4)]
    public required string Type { get; init; }

    /// <summary>When it was committed, by the database's clock.</summary>
    [Id(5)]
    public required DateTimeOffset At { get; init; }

    /// <summary>Identifies the event. Every reader gets the same id, so use it to recognize an event that you have already handled.</summary>
    [Id(7)]
    public required Guid Id { get; init; }

    /// <summary>
    /// Who caused it: the name of a caller, or what did it for them, such as "saga/place-order/7". Null if it was the system, such as when a lease
    /// expires, or somebody without a name.
    /// </summary>
    [Id(8)]
    public string? By { get; init; }

    /// <summary>The event's data as JSON text.</summary>
    [Id(6)]
    public required string Data { get; init; }

    /// <summary>The W3C <c>traceparent</c> of the request that caused it; null if that was not traced.</summary>
    [Id(10)]
    public string? TraceParent { get; init; }

    /// <summary>The context of the request that caused it. Empty if that had none, or if no request caused it.</summary>
    /// <remarks>Only .NET readers get it. Webhooks and readers over HTTP do not.</remarks>
    public ActorsContext Context
    {
        get => OwnContext ?? ActorsContext.Empty;
        init => OwnContext = value is { Count: > 0 } ? value : null;
    }

    /// <summary>Null if it is empty.</summary>
    [Id(11)]
    internal ActorsContext? OwnContext { get; init; }

    /// <summary>The characters that count towards the memory of a lane.</summary>
    internal int Length => Data.Length + (OwnContext?.Sum(entry => entry.Key.Length + entry.Value.Length) ?? 0);

    /// <summary>The earlier and later names of the event's record; null if it was never renamed.</summary>
    [Id(9)]
    internal ImmutableList<string>? OtherTypes { get; init; }

    /// <summary>How many deliveries of events have led to this one, each causing the next; 0 if a caller or a deadline caused it.</summary>
    internal int Hops => EventIds.HopsOf(Id);

    internal CausalChain Chain => CausalChain.Of(Id);

    /// <summary>Returns the event under the name by which a reader has selected it, because the reader may know no other.</summary>
    internal FeedEvent SelectedBy(ImmutableArray<string> types)
    {
        if (OtherTypes is null || types.Contains(Type) || OtherTypes.Find(types.Contains) is not { } selected) return this;
        return this with { Type = selected, OtherTypes = OtherTypes.Replace(selected, Type) };
    }
}

using Actors.Feed;
using Microsoft.Extensions.Logging;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>One event, as Orleans delivers it to a grain.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Streams.EventBatch")]
internal sealed class EventBatch : IBatchContainer
{
    private const string EntityPrefix = "entity/";

    /// <summary>The kinds of records of published streams begin with this.</summary>
    internal const string StreamPrefix = "stream/";

    [NonSerialized]
    private readonly ILogger _logger;

    /// <summary>Orleans calls it on the silo of the grain.</summary>
    [GeneratedActivatorConstructor]
    public EventBatch(ILogger<EventBatch> logger) => _logger = logger;

    [Id(0)]
    public FeedEvent Event { get; init; } = null!;

    /// <summary>The .NET type of a published event, if the event's type does not identify it.</summary>
    [Id(1)]
    public string? TypeName { get; init; }

    /// <summary>Whether the publisher has recorded the .NET type. False for events of entities, and those that 0.2.0 has handled.</summary>
    [Id(2)]
    public bool IsTyped { get; init; }

    /// <summary>Whether the subscription delivers it. Otherwise a grain that resumes at an earlier position has read the feed.</summary>
    [Id(3)]
    public bool IsSelected { get; set; }

    /// <summary>The request context of the publisher. The agent of this silo imports it, so it is not serialized.</summary>
    [field: NonSerialized]
    public Dictionary<string, object>? Context { get; init; }

    public StreamId StreamId => StreamOf(Event);

    public StreamSequenceToken SequenceToken => FeedToken.Handled(Event);

    /// <summary>The stream of an event. Its namespace is the kind of the record, for an entity the entity type.</summary>
    internal static StreamId StreamOf(FeedEvent received) => StreamId.Create(NamespaceOf(received.Kind), received.Key);

    internal static bool IsPublished(FeedEvent received) => received.Kind.StartsWith(StreamPrefix, StringComparison.Ordinal);

    internal static bool IsOfEntity(FeedEvent received) => received.Kind.StartsWith(EntityPrefix, StringComparison.Ordinal);

    private static string NamespaceOf(string kind)
    {
        var prefix = Array.Find([EntityPrefix, StreamPrefix], prefix => kind.StartsWith(prefix, StringComparison.Ordinal));
        return prefix is null ? kind : kind[prefix.Length..];
    }

    /// <summary>A grain gets the whole event as a <see cref="FeedEvent"/>, or the data of the events that are of its type.</summary>
    public IEnumerable<Tuple<T, StreamSequenceToken>> GetEvents<T>()
        => Read(typeof(T)) is T item ? [Tuple.Create<T, StreamSequenceToken>(item, FeedToken.Of(Event))] : [];

    public bool ImportRequestContext()
    {
        if (Context is null && Event.Context.Count == 0) return false;
        RequestContextExtensions.Import(Context);
        Event.Context.Enter();
        return true;
    }

    private object? Read(Type wanted)
    {
        if (Event.Type == FeedEvent.PurgedType) return IsSelected && wanted.IsInstanceOfType(Event) ? Event : null;
        if (wanted != typeof(object) && wanted.IsInstanceOfType(Event)) return Event;
        var reader = new EventReader(Event, wanted, _logger);
        return IsTyped ? reader.ReadTyped(TypeName) : reader.ReadUntyped();
    }
}

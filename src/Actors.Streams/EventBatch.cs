using Actors.Feed;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>One event, as Orleans delivers it to a grain.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Streams.EventBatch")]
internal sealed class EventBatch(FeedEvent received) : IBatchContainer
{
    private const string EntityPrefix = "entity/";

    /// <summary>The kinds of records of published streams begin with this.</summary>
    internal const string StreamPrefix = "stream/";

    [Id(0)]
    public FeedEvent Event { get; } = received;

    /// <summary>The .NET type of a published event, if the event's type does not identify it.</summary>
    [Id(1)]
    public string? TypeName { get; init; }

    /// <summary>The request context of the publisher. The agent of this silo imports it, so it is not serialized.</summary>
    [field: NonSerialized]
    public Dictionary<string, object>? Context { get; init; }

    public StreamId StreamId => StreamOf(Event);

    public StreamSequenceToken SequenceToken => FeedToken.Handled(Event);

    /// <summary>The stream of an event. Its namespace is the kind of the record, for an entity the entity type.</summary>
    internal static StreamId StreamOf(FeedEvent received) => StreamId.Create(NamespaceOf(received.Kind), received.Key);

    internal static bool IsPublished(FeedEvent received) => received.Kind.StartsWith(StreamPrefix, StringComparison.Ordinal);

    private static string NamespaceOf(string kind)
    {
        var prefix = Array.Find([EntityPrefix, StreamPrefix], prefix => kind.StartsWith(prefix, StringComparison.Ordinal));
        return prefix is null ? kind : kind[prefix.Length..];
    }

    /// <summary>A grain gets the whole event as a <see cref="FeedEvent"/>, or the data of the events that are of its type.</summary>
    public IEnumerable<Tuple<T, StreamSequenceToken>> GetEvents<T>()
    {
        StreamSequenceToken token = FeedToken.Of(Event);
        var wantsItem = typeof(T) == typeof(object) && IsPublished(Event);
        if (!wantsItem && Event is T whole) return [Tuple.Create(whole, token)];
        if (EventTypes.Resolve(typeof(T), Event, TypeName) is not { } type) return [];
        var data = SecretJson.Read(Event.Data, type, ActorsJson.Stored)
            ?? throw new InvalidOperationException($"The data of the event '{Event.Type}' is null. Read it as a FeedEvent.");
        return data is T item ? [Tuple.Create(item, token)] : [];
    }

    public bool ImportRequestContext()
    {
        if (Context is null) return false;
        RequestContextExtensions.Import(Context);
        return true;
    }
}

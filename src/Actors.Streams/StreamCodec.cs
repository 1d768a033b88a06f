using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Feed;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Orleans.Serialization;

namespace Actors.Streams;

/// <summary>Converts what grains publish to events, or refuses it, and converts events to what Orleans delivers.</summary>
internal sealed class StreamCodec(Serializer serializer, IRecordStore store)
{
    private readonly ConcurrentDictionary<Type, string?> _faults = [];

    /// <exception cref="ArgumentException">A grain would not get the item as it is.</exception>
    internal PublishedEvent Encode<T>(T item, Dictionary<string, object>? requestContext)
    {
        if (item is null) throw new ArgumentException("Null cannot be published. Publish a record such as 'PageViewed'.", nameof(item));
        var type = KeepsDerivedTypes(typeof(T)) ? typeof(T) : item.GetType();
        if (_faults.GetOrAdd(type, FindFault) is { } fault)
        {
            throw new ArgumentException($"A {TypeNames.Of(type)} cannot be published: {fault}.", nameof(item));
        }

        var published = new PublishedEvent(WireNames.Of(type), JsonSerializer.Serialize(item, type, ActorsJson.Options));
        var context = requestContext?.Where(entry => IsPassedOn(entry.Key)).ToDictionary();
        var envelope = new Envelope(
            EventTypes.IsFoundByName(type) ? null : $"{type.FullName}, {type.Assembly.GetName().Name}",
            context is { Count: > 0 } ? Convert.ToBase64String(serializer.SerializeToArray(context)) : null);
        if (envelope is (null, null)) return published;
        return published with { Id = EventIds.Create(CalledBy.Current.Hops, hasEnvelope: true), Envelope = ActorsJson.Write(envelope) };
    }

    internal async Task<EventBatch> DecodeAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        if (!EventIds.HasEnvelope(received.Id)) return new EventBatch(received);
        var key = RecordKey.Create(received.Kind, received.Key);
        var reading = store.ReadReceiptAsync(key, PublishedEvent.EnvelopeId(received.Id), cancellationToken);
        if ((await reading.OrOutageAsync().ConfigureAwait(false)).Receipt is not { } receipt) return new EventBatch(received);
        var (type, context) = ActorsJson.ReadStored<Envelope>(receipt.Reply);
        return new EventBatch(received)
        {
            TypeName = type,
            Context = context is null ? null : serializer.Deserialize<Dictionary<string, object>>(Convert.FromBase64String(context)),
        };
    }

    /// <summary>The caller's rights, its trace and the entries of Orleans itself belong to the call, which ends before the delivery.</summary>
    private static bool IsPassedOn(string key)
        => !key.StartsWith("actors-", StringComparison.Ordinal)
            && !key.StartsWith('#')
            && key is not ("traceparent" or "tracestate" or "baggage");

    /// <summary>Whether a discriminator or a converter restores derived types.</summary>
    private static bool KeepsDerivedTypes(Type declared)
        => declared != typeof(object)
            && ActorsJson.Options.GetTypeInfo(declared) is { PolymorphismOptions: not null } or { Kind: JsonTypeInfoKind.None };

    private static string? FindFault(Type type)
    {
        if (Names.ValidateType("event type", WireNames.Of(type)) is not null)
        {
            return "its name is the type of the event. Publish a record such as 'PageViewed'";
        }

        var faults = JsonRoundTrip.Explain(type, ActorsJson.Stored);
        return faults.Count == 0 ? null : string.Join(". ", faults);
    }

    /// <summary>What only grains get with an event. A request context can hold credentials, so it is stored as a secret.</summary>
    private sealed record Envelope(string? Type, [Secret] string? Context);
}

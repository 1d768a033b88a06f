using Actors.Feed;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;

namespace Actors.Streams;

/// <summary>Adds to a published event what only grains get, its .NET type and the request context, and finds that again.</summary>
internal sealed partial class StreamCodec(Serializer serializer, StoreRecords store, ILogger<EventBatch> logger)
{
    /// <summary>Returns the part of a request context that grains get, or null if that is empty.</summary>
    internal string? EncodeContext(Dictionary<string, object>? requestContext)
    {
        var context = requestContext?.Where(entry => IsPassedOn(entry.Key)).ToDictionary();
        return context is { Count: > 0 } ? Convert.ToBase64String(serializer.SerializeToArray(context)) : null;
    }

    internal static PublishedEvent Encode(EventData data, string? context)
    {
        var exactName = EventTypes.FindDefault(data.Name) == data.Type ? null : EventTypes.ExactNameOf(data.Type);
        var (hops, width, _) = CalledBy.Current.Chain.OfEvents();
        var hasEnvelope = exactName is not null || context is not null || hops > 0;
        return new PublishedEvent(data.Name, data.Json)
        {
            Id = EventIds.Create(hops, hasEnvelope, width),
            Envelope = hasEnvelope ? ActorsJson.Write(new Envelope(exactName, context)) : null,
        };
    }

    internal async Task<EventBatch> DecodeAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        if (!EventIds.HasEnvelope(received.Id)) return new EventBatch(logger) { Event = received, IsTyped = NeedsNoEnvelope(received.Id) };
        var key = RecordKey.Create(received.Kind, received.Key);
        var reading = store.ReadReceiptAsync(key, PublishedEvent.EnvelopeId(received.Id), cancellationToken);
        if ((await reading.OrOutageAsync().ConfigureAwait(false)).Receipt is not { } receipt)
        {
            // A failure would never end, and would also stop each grain that resumes before this event.
            LogEnvelopeExpired(received.Id, received.Kind, received.Key);
            return new EventBatch(logger) { Event = received };
        }

        var (type, context) = ActorsJson.ReadStored<Envelope>(receipt.Reply);
        return new EventBatch(logger)
        {
            Event = received,
            IsTyped = true,
            TypeName = type,
            Context = context is null ? null : serializer.Deserialize<Dictionary<string, object>>(Convert.FromBase64String(context)),
        };
    }

    /// <summary>
    /// Only <see cref="Encode"/> creates ids of version 8 without hops. Those of 0.2.0 have version 4, and the record adds hops to any
    /// publisher's event, which is why an event with hops always has an envelope.
    /// </summary>
    private static bool NeedsNoEnvelope(Guid id) => EventIds.IsPublishedWithoutEnvelope(id);

    /// <summary>The caller's rights, its trace and the entries of Orleans itself belong to the call, which ends before the delivery.</summary>
    private static bool IsPassedOn(string key)
        => !key.StartsWith("actors-", StringComparison.Ordinal)
            && !key.StartsWith('#')
            && key is not ("traceparent" or "tracestate" or "baggage");

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The .NET type and request context of the event {EventId} of '{Kind}/{Key}' have expired. Grains get it without them.")]
    private partial void LogEnvelopeExpired(Guid eventId, string kind, string key);

    /// <summary>What only grains get with an event. A request context can hold credentials, so it is stored as a secret.</summary>
    private sealed record Envelope(string? Type, [Secret] string? Context);
}

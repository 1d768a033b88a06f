using System.Collections.Immutable;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Actors.Records;
using Actors.Requests;
using Actors.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Feed;

/// <summary>The feed as server-sent events, whose ids are the cursors that resume after them, and as a list of past events.</summary>
internal static class FeedEndpoints
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);

    internal static void MapFeed(this IEndpointRouteBuilder v1)
    {
        v1.MapGet("/events", FollowAsync).WithName("FollowEvents")
            .WithSummary(
                "Streams committed events in order, as server-sent events. 'after' is the 'id' of the last event that you have seen, "
                + "a time, or '-N' for the last N matching events; empty for all. 'type' is one or several types, such as "
                + "'lock-expired,lock-broken'; 'audit' stands for what operators do.")
            .WithTags("Events").ProducesProblems(ActorsErrorCode.InvalidCursor, ActorsErrorCode.CursorExpired)
            .Produces<EventBody>(StatusCodes.Status200OK, "text/event-stream").WithMetadata(RequestLoad.Streams);
        v1.MapGet("/events/history", ListAsync).WithName("ListEvents")
            .WithSummary(
                "Lists the events that are kept, newest first, with the filters of the stream. 'key' selects one record, and needs "
                + "its full 'kind'. Only a page without 'nextCursor' is the last one.")
            .WithTags("Events").ProducesProblems(ActorsErrorCode.InvalidCursor);
    }

    private static async Task<Ok<ListBody<EventBody>>> ListAsync(
        ActorsClient actors, string? kind, string? key, string? prefix, string? type, Page page, CancellationToken cancellationToken)
    {
        var request = new ReadHistory
        {
            Kind = NullIfEmpty(kind),
            Key = NullIfEmpty(key),
            Prefix = prefix ?? "",
            Types = TypesOf(NullIfEmpty(type)),
            Limit = page.Limit,
            Cursor = NullIfEmpty(page.Cursor),
        };
        if (request.Key is not null) RequireRecord(request.Kind, request.Key);
        var found = await actors.Events.ReadHistoryAsync(request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<EventBody>([.. found.Items.Select(EventBody.Of)], found.NextCursor));
    }

    private static void RequireRecord(string? kind, string key)
    {
        if (Names.Validate("key", key) is { } wrong) throw new RefusedException(wrong);
        if (kind is not (null or GrainTypes.Entity or GrainTypes.Saga or GrainTypes.Stream)) return;
        throw RequestHeaders.Refuse("'key' needs the full 'kind' of its record, such as 'lock', 'entity/stock' or 'saga/place-order'.");
    }

    private static string? NullIfEmpty(string? text) => text?.Length > 0 ? text : null;

    private static ImmutableArray<string> TypesOf(string? list) => list is null ? [] : [.. list.Split(',')];

    private static async Task<IResult> FollowAsync(
        ActorsClient actors, string? kind, string? prefix, string? type, string? after, LastEventId last, CancellationToken cancellationToken)
    {
        var request = new ReadFeed { After = last.Value ?? after, Kind = kind, Prefix = prefix ?? "", Types = TypesOf(type) };

        // The first read is done before the stream begins, so that an invalid cursor gets a problem and not a broken stream.
        var first = await actors.Events.ReadAsync(request, cancellationToken).ConfigureAwait(false);
        return first.Refusal is { } refusal
            ? throw new RefusedException(refusal)
            : new EventStream<EventBody>(StreamAsync(first, request, actors, cancellationToken));
    }

    /// <summary>
    /// At the end of the feed the reader gets an id without an event: when it has caught up, and then every few seconds while nothing happens. So it
    /// can resume although it has not seen an event yet, and the cursor of a quiet filter does not expire.
    /// </summary>
    private static async IAsyncEnumerable<SseItem<EventBody?>> StreamAsync(
        FeedBatch batch, ReadFeed request, ActorsClient actors, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var isBehind = true;
        while (true)
        {
            if (batch.Refusal is { } refusal) throw new ActorsException(refusal);
            foreach (var read in batch.Events) yield return Item(read);
            if (!batch.HasMore && (isBehind || batch.Events.IsEmpty)) yield return new SseItem<EventBody?>(null) { EventId = batch.Next };
            isBehind = batch.HasMore;
            var next = request with { After = batch.Next, Wait = isBehind ? TimeSpan.Zero : Slice };
            batch = await PollAsync(actors, next, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A quiet stream would add spans to its request's trace for as long as it is open.</summary>
    private static async Task<FeedBatch> PollAsync(ActorsClient actors, ReadFeed request, CancellationToken cancellationToken)
    {
        Traces.Leave();
        return await actors.Events.ReadAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static SseItem<EventBody?> Item(FeedEvent read) => new(EventBody.Of(read), read.Type) { EventId = read.Cursor };

    /// <summary>An event: something that was committed.</summary>
    /// <param name="Id">Identifies the event, for every reader. Use it to recognize an event that you have already handled.</param>
    /// <param name="Kind">The kind of record, such as 'entity/stock'.</param>
    /// <param name="Key">The record.</param>
    /// <param name="Version">The record's version after the commit.</param>
    /// <param name="Type">What happened, such as 'order-confirmed'.</param>
    /// <param name="At">When, by the database's clock.</param>
    /// <param name="By">
    /// Who caused it: the name of a caller, or what did it for them, such as 'saga/place-order/7'. Left out if it was the system, such as when a lease
    /// expires, or somebody without a name.
    /// </param>
    /// <param name="Data">The event itself, with '***' instead of secrets.</param>
    internal sealed record EventBody(Guid Id, string Kind, string Key, long Version, string Type, DateTimeOffset At, string? By, JsonElement Data)
    {
        /// <summary>The W3C trace context of the request that caused it. Left out if that was not traced.</summary>
        public string? Traceparent { get; init; }

        internal static EventBody Of(FeedEvent read)
            => new(read.Id, read.Kind, read.Key, read.Version, read.Type, read.At, read.By, JsonDocument.Parse(read.Data).RootElement)
            {
                Traceparent = read.TraceParent,
            };
    }
}

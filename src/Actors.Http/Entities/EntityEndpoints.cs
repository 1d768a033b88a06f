using System.Text.Json;
using Actors.Entities.Batches;
using Actors.Entities.Queries;
using Actors.Feed;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;

namespace Actors.Entities;

/// <summary>Entities of all types over HTTP.</summary>
internal static class EntityEndpoints
{
    internal const string Replayed = "Actors-Replayed";

    internal static void MapEntities(this IEndpointRouteBuilder v1)
    {
        var entities = v1.MapGroup("/entities/{type}").WithTags("Entities").ProducesProblems(UnknownEntityType).AddEndpointFilter(RefuseSecurity);
        entities.MapGet("", ListAsync).WithName("ListEntities")
            .WithSummary("Lists the entities of a type, optionally by id prefix, and by tag or by indexed members.")
            .ProducesProblems(InvalidCursor).ProducesProblems(EntityFilter.Problems);
        entities.MapGet("/{id}", DescribeAsync).WithName("GetEntity").WithSummary("Returns an entity, with its version as ETag.")
            .Produces(StatusCodes.Status304NotModified).ProducesProblems(ActorsErrorCode.NotFound, VersionAhead);
        entities.MapGet("/{id}/observe", ObserveAsync).WithName("ObserveEntity")
            .WithSummary("Streams an entity as server-sent events: as it is now, and after each change. 'absent' says that there is none.")
            .Produces<EntityBody>(StatusCodes.Status200OK, "text/event-stream").ProducesProblems(Purged, VersionAhead)
            .WithMetadata(RequestLoad.Streams);
        entities.MapPost("/{id}/commands/{command}", ExecuteAsync).WithName("ExecuteCommand").WithMetadata(RequestLoad.NewWork)
            .WithSummary("Sends a command to an entity and returns its reply. Send an 'Idempotency-Key' to make it safe to repeat.")
            .Produces<JsonElement>().ProducesProblems(EntityWrite.Problems)
            .ProducesProblems(UnknownCommand, InvalidCommand, StateUnreadable, TooManyTimers);
        entities.MapDocuments();
        entities.MapTimers();
        v1.MapBatches();
        v1.MapGet("/entity-types", ListTypesAsync).WithName("ListEntityTypes").WithTags("Entities")
            .WithSummary("Lists the entity types with their commands, as JSON schemas.");

        // Not below /entities/{type}, where every segment is an id.
        v1.MapGet("/entity-types/{type}/count", CountAsync).WithName("CountEntities").WithTags("Entities")
            .WithSummary("Counts the entities of a type, with the same filters as their list.")
            .ProducesProblems(UnknownEntityType).ProducesProblems(EntityFilter.Problems).AddEndpointFilter(RefuseSecurity);
    }

    /// <summary>Callers who may write entities could otherwise create tokens with more rights than they have, or keys of other services.</summary>
    private static ValueTask<object?> RefuseSecurity(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
        => CheckType(context.HttpContext.Request.RouteValues["type"] as string) is { } hidden
            ? throw new RefusedException(hidden)
            : next(context);

    /// <inheritdoc cref="RefuseSecurity"/>
    internal static Refusal? CheckType(string? type) => SecurityEntities.Contains(type)
        ? new Refusal(UnknownEntityType, "Tokens and keys are not available as entities. Use /v1/tokens and /v1/services.")
        : null;

    internal static Refusal RefuseMissing(string type, string id) => new(ActorsErrorCode.NotFound, $"No {type} '{id}' was found.");

    private static async Task<Versioned<EntityBody>> DescribeAsync(
        ActorsClient actors, string type, string id, ReadQuery read, IfNoneMatch known, CancellationToken cancellationToken)
        => await actors.Entities.ReadAsync(type, id, read.Options, cancellationToken).ConfigureAwait(false) is { } entity
            ? new Versioned<EntityBody>(EntityBody.Of(entity), entity.Version, known.Tags)
            : throw new RefusedException(RefuseMissing(type, id));

    private static Task<IResult> ObserveAsync(HttpContext http, ActorsClient actors, string type, string id, LastEventId last)
        => new RecordStream<EntityDescription>(http, "entity", EntityBody.Of)
            .OpenAsync(actors.Entities.Observe(type, id, last.ToVersion()));

    private static async Task<IResult> ExecuteAsync(
        HttpContext http, ActorsClient actors, string type, string id, string command, EntityWrite write, AnyBody body)
    {
        var options = await write.ToOptionsAsync(actors, type, id, http.RequestAborted).ConfigureAwait(false);
        var executed = await actors.Entities.ExecuteAsync(type, id, command, body.Json, options, http.RequestAborted).ConfigureAwait(false);
        WriteHeaders(http.Response, executed);
        return Results.Content(SecretJson.Hide(executed.Body), "application/json");
    }

    private static async Task<Ok<ListOfEntityBody>> ListAsync(
        ActorsClient actors, string type, string? prefix, string? tag, EntityFilter filter, View view, Page page,
        CancellationToken cancellationToken)
    {
        var request = new ListEntities { Type = type, Prefix = prefix ?? "", Tag = tag, Limit = page.Limit, Cursor = page.Cursor, IsSummary = view.IsSummary is true };
        if (filter.IsQuery) return TypedResults.Ok(await filter.ListAsync(actors, request, cancellationToken).ConfigureAwait(false));
        var found = await actors.Entities.ListAsync(request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListOfEntityBody([.. found.Items.Select(EntityBody.Of)], found.NextCursor));
    }

    private static async Task<Ok<CountBody>> CountAsync(
        ActorsClient actors, string type, string? prefix, string? tag, EntityFilter filter, CancellationToken cancellationToken)
    {
        var request = new ListEntities { Type = type, Prefix = prefix ?? "", Tag = tag };
        if (filter.IsQuery) return TypedResults.Ok(await filter.CountAsync(actors, request, cancellationToken).ConfigureAwait(false));
        return TypedResults.Ok(new CountBody(await actors.Entities.CountAsync(request, cancellationToken).ConfigureAwait(false)));
    }

    private static async Task<Ok<ListBody<EntityTypeBody>>> ListTypesAsync(HttpContext http, ActorsClient actors)
    {
        var types = await actors.Entities.ListTypesAsync(http.RequestAborted).ConfigureAwait(false);
        var shown = types.Where(type => !SecurityEntities.Contains(type.Type) && Caller.MayList(http, type.Type));
        return TypedResults.Ok(new ListBody<EntityTypeBody>([.. shown.Select(EntityTypeBody.Of)]));
    }

    internal static void WriteHeaders(HttpResponse response, Executed executed)
    {
        if (executed.Version > 0) response.Headers.ETag = RequestHeaders.ETag(executed.Version);
        if (executed.Replayed) response.Headers[Replayed] = "true";
    }
}

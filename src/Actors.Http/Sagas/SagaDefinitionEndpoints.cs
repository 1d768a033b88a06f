using System.Globalization;
using System.Text.Json;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;
using static Actors.Sagas.SagaBodies;

namespace Actors.Sagas;

/// <summary>Saga definitions over HTTP.</summary>
internal static class SagaDefinitionEndpoints
{
    internal static void MapSagaDefinitions(this IEndpointRouteBuilder v1)
    {
        var definitions = v1.MapGroup("/saga-definitions").WithTags("Sagas");
        definitions.MapGet("", ListAsync).WithName("ListSagaDefinitions")
            .WithSummary("Lists the saga definitions with their steps. New sagas start with the highest version.");
        definitions.MapPut("/{definition}/versions/{version}", PutAsync).WithName("PutSagaDefinition")
            .WithSummary("Adds a version of a saga definition in JSON. It never changes, and the request can be repeated with the same content.")
            .Produces<SagaPlanBody>(StatusCodes.Status201Created).ProducesProblems(InvalidSagaDefinition, SagaDefinitionConflict);
        definitions.MapGet("/{definition}/versions/{version}", GetAsync).WithName("GetSagaDefinition")
            .WithSummary("Returns a version of a saga definition in JSON.").ProducesProblems(UnknownSagaDefinition);
        definitions.MapDelete("/{definition}/versions/{version}", DeleteAsync).WithName("DeleteSagaDefinition")
            .WithSummary("Deletes a version of a saga definition in JSON, if all its sagas have ended.")
            .ProducesProblems(UnknownSagaDefinition, SagaDefinitionInUse);
    }

    private static async Task<Ok<ListBody<SagaPlanBody>>> ListAsync(HttpContext http, ActorsClient actors)
    {
        var found = await actors.Sagas.ListDefinitionsAsync(http.RequestAborted).ConfigureAwait(false);
        var shown = found.Where(definition => Caller.MayList(http, definition.Plan.Definition));
        return TypedResults.Ok(new ListBody<SagaPlanBody>([.. shown.Select(WithSchemas)]));
    }

    private static SagaPlanBody WithSchemas(SagaDefinitionDescription definition) => Of(definition.Plan) with
    {
        InputSchema = Json(definition.InputSchema),
        SignalSchemas = definition.Signals.ToDictionary(signal => signal.Name, signal => Json(signal.Schema)),
    };

    private static async Task<Versioned<SagaPlanBody>> PutAsync(
        ActorsClient actors, string definition, string version, AnyBody body, CancellationToken cancellationToken)
    {
        var done = await actors.Sagas.DefineAsync(definition, Read(version), body.Json, cancellationToken).ConfigureAwait(false);
        var plan = Of(done.Plan) with { Warnings = done.Warnings.IsEmpty ? null : done.Warnings };
        var status = done.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        return new Versioned<SagaPlanBody>(plan, done.Plan.Version, status: status);
    }

    private static async Task<Ok<JsonElement>> GetAsync(ActorsClient actors, string definition, string version, CancellationToken cancellationToken)
        => TypedResults.Ok(Json(await actors.Sagas.ReadDefinitionAsync(definition, Read(version), cancellationToken).ConfigureAwait(false)));

    private static async Task<NoContent> DeleteAsync(
        ActorsClient actors, string definition, string version, CancellationToken cancellationToken)
    {
        await actors.Sagas.DeleteDefinitionAsync(definition, Read(version), cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static int Read(string version) => int.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw RequestHeaders.Refuse($"The version is '{version}'. Use a whole number from 1 to {int.MaxValue}.");
}

using System.Globalization;
using System.Text.Json;
using Actors.Entities.Documents;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;

namespace Actors.Entities;

/// <summary>PUT, PATCH and DELETE of documents: short forms of their commands.</summary>
internal static class DocumentEndpoints
{
    internal static void MapDocuments(this IEndpointRouteBuilder entities)
    {
        var documents = entities.MapGroup("").ProducesProblems(EntityWrite.Problems);
        documents.MapPut("/{id}", PutAsync).WithName("PutDocument")
            .WithSummary("Creates or replaces a document. The body is the document: any JSON value.").ProducesProblems(InvalidCommand);
        documents.MapPatch("/{id}", PatchAsync).WithName("PatchDocument")
            .WithSummary("Merges a JSON merge patch (RFC 7396) into a document.")
            .Accepts<JsonElement>("application/merge-patch+json", "application/json").ProducesProblems(ActorsErrorCode.NotFound, InvalidCommand);
        documents.MapDelete("/{id}", DeleteAsync).WithName("DeleteDocument").WithSummary("Deletes a document. Safe to repeat.").ProducesProblems(InvalidCommand);
    }

    private static async Task<Results<Ok<DocumentBody>, Created<DocumentBody>>> PutAsync(
        HttpContext http, ActorsClient actors, string type, string id, EntityWrite write, TtlHeader ttl, AnyBody document)
    {
        var command = ttl.Seconds is { } seconds
            ? string.Create(CultureInfo.InvariantCulture, $"{{\"value\":{document.Json},\"ttlSeconds\":{seconds:0.###}}}")
            : $"{{\"value\":{document.Json}}}";
        var executed = await ExecuteAsync(http, actors, type, id, write, "put", command).ConfigureAwait(false);
        var body = new DocumentBody(type, id, executed.Version);

        // Other entity types can have a command 'put' too, with a reply of their own.
        return type == "document" && !ActorsJson.Read<DocumentChange>(executed.Body).Existed
            ? JsonReplies.Created(http, body)
            : TypedResults.Ok(body);
    }

    private static async Task<Ok<DocumentBody>> PatchAsync(
        HttpContext http, ActorsClient actors, string type, string id, EntityWrite write, AnyBody patch)
    {
        JsonMediaTypes.RefuseJsonPatch(http.Request, patch.Json);
        var executed = await ExecuteAsync(http, actors, type, id, write, "patch", $"{{\"value\":{patch.Json}}}").ConfigureAwait(false);
        return TypedResults.Ok(new DocumentBody(type, id, executed.Version));
    }

    private static async Task<NoContent> DeleteAsync(HttpContext http, ActorsClient actors, string type, string id, EntityWrite write)
    {
        await ExecuteAsync(http, actors, type, id, write, "delete", "{}").ConfigureAwait(false);

        // A deleted document has no version to send again.
        http.Response.Headers.Remove("ETag");
        return TypedResults.NoContent();
    }

    private static async Task<Executed> ExecuteAsync(
        HttpContext http, ActorsClient actors, string type, string id, EntityWrite write, string command, string json)
    {
        var options = await write.ToOptionsAsync(actors, type, id, http.RequestAborted).ConfigureAwait(false);
        try
        {
            var executed = await actors.Entities.ExecuteAsync(type, id, command, json, options, http.RequestAborted).ConfigureAwait(false);
            EntityEndpoints.WriteHeaders(http.Response, executed);
            return executed;
        }
        catch (EntityRefusedException exception) when (StatusOf(exception) is { } status)
        {
            throw new RefusedException(exception.Refusal, status);
        }
    }

    private static int? StatusOf(EntityRefusedException exception) => exception switch
    {
        { Code: UnknownCommand } => StatusCodes.Status422UnprocessableEntity,
        { Reason: "not-found" } => StatusCodes.Status404NotFound,
        { Reason: "invalid-document" } => StatusCodes.Status422UnprocessableEntity,
        _ => null,
    };

    /// <summary>When the document expires.</summary>
    internal sealed record TtlHeader(double? Seconds) : IRequestParameter<TtlHeader>
    {
        private const string Name = "Actors-Ttl-Seconds";

        public static TtlHeader Read(HttpRequest request, string name)
        {
            var values = request.Headers[Name];
            if (values.Count == 0) return new TtlHeader(default(double?));
            return values.Count == 1
                && double.TryParse(values[0], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
                && EntityRules.ValidateTtl(seconds) is null
                ? new TtlHeader(seconds)
                : throw RequestHeaders.Refuse(FormattableString.Invariant(
                    $"'{Name}: {values}' is not valid. Send a number of seconds from {EntityRules.TtlMin.TotalSeconds} to {EntityRules.TtlMax.TotalSeconds}."));
        }

        public static IEnumerable<ParameterDescription> Describe(string name) =>
            [ParameterDescription.Header(Name, "The number of seconds after which the document is deleted. Default: never.")];
    }
}

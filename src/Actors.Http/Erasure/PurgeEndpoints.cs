using System.Text.Json.Serialization;
using Actors.Requests;
using Actors.Sagas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;

namespace Actors.Erasure;

/// <summary>Purges over HTTP.</summary>
internal static class PurgeEndpoints
{
    internal static void MapPurges(this IEndpointRouteBuilder v1)
    {
        v1.MapPost("/entities/{type}/{id}/purge", PurgeEntityAsync).WithName("PurgeEntity").WithTags("Entities")
            .WithSummary("Erases an entity, with the contents of its events, receipts and dead letters.")
            .ProducesProblems(UnknownEntityType);
        v1.MapPost("/sagas/{definition}/{id}/purge", PurgeSagaAsync).WithName("PurgeSaga").WithTags("Sagas")
            .WithSummary("Erases the data of a saga that has ended, with the contents of its events, receipts and dead letters.")
            .ProducesProblems(ActorsErrorCode.NotFound, SagaNotEnded);
        v1.MapPost("/sagas/purge", PurgeSagasAsync).WithName("PurgeSagas").WithTags("Sagas")
            .WithSummary("Purges all sagas that have ended and match the filters of the list. It needs at least one besides the status."
                + " With 'dryRun=true', it only counts them.")
            .ProducesProblems(UnknownSagaDefinition, SagaNotEnded);
        v1.MapPost("/tags/{tag}/purge", PurgeTagAsync).WithName("PurgeTag").WithTags("Sagas")
            .WithSummary("Deletes the schedules with a tag, cancels and purges its jobs and sagas, and then purges its entities.")
            .ProducesProblems(StoreChangeRefused);
    }

    private static async Task<Ok<PurgedBody>> PurgeTagAsync(
        ActorsClient actors, string tag, IdempotencyKey key, OptionalBody<PurgeBody> body, CancellationToken cancellationToken)
    {
        var result = await actors.StopAndPurgeAsync(tag, OptionsOf(key, body), cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new PurgedBody(result.Purged, result.Unfinished, result.NotReached));
    }

    private static Task<Ok<PurgedBody>> PurgeEntityAsync(
        ActorsClient actors, string type, string id, IdempotencyKey key, OptionalBody<PurgeBody> body, CancellationToken cancellationToken)
        => AnswerAsync(actors.Entities.PurgeAsync(type, id, OptionsOf(key, body), cancellationToken));

    private static Task<Ok<PurgedBody>> PurgeSagaAsync(
        ActorsClient actors,
        string definition,
        string id,
        IdempotencyKey key,
        OptionalBody<PurgeBody> body,
        CancellationToken cancellationToken)
        => AnswerAsync(actors.Sagas.Get(definition, id).PurgeAsync(OptionsOf(key, body), cancellationToken));

    private static async Task<Ok<PurgedBody>> PurgeSagasAsync(
        ActorsClient actors,
        SagaFilter filter,
        DryRun dryRun,
        IdempotencyKey key,
        OptionalBody<PurgeBody> body,
        CancellationToken cancellationToken)
    {
        if (!dryRun.IsSet)
        {
            return await AnswerAsync(actors.Sagas.PurgeAsync(filter.Request, OptionsOf(key, body), cancellationToken))
                .ConfigureAwait(false);
        }

        var asOf = filter.Request.AsOf ?? await actors.Sagas.ReadClockAsync(cancellationToken).ConfigureAwait(false);
        var result = await new PurgePreview(actors.Sagas, asOf).CountAsync(filter.Request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new PurgedBody(result.Purged, result.Unfinished, AsOf: AsOf.Write(asOf)));
    }

    private static PurgeOptions OptionsOf(IdempotencyKey key, OptionalBody<PurgeBody> body)
        => new() { Reason = body.Value?.Reason, RequestId = key.Value };

    private static async Task<Ok<PurgedBody>> AnswerAsync(Task<PurgeResult> purge)
    {
        var result = await purge.ConfigureAwait(false);
        return TypedResults.Ok(new PurgedBody(result.Purged, result.Unfinished));
    }

    /// <summary>Whether a purge only counts.</summary>
    internal sealed record DryRun(bool IsSet) : IRequestParameter<DryRun>
    {
        public static DryRun Read(HttpRequest request, string name) => new(QueryFlag.Read(request, name).IsSet);

        public static IEnumerable<ParameterDescription> Describe(string name)
            => [ParameterDescription.Query<bool>(name, "'true' counts what would be purged, and changes nothing.")];
    }

    /// <summary>A purge.</summary>
    /// <param name="Reason">Why. It is kept in the audit event, so it must have no personal data.</param>
    internal sealed record PurgeBody(string? Reason = null);

    /// <summary>The result of a purge, which has ended.</summary>
    /// <param name="Purged">The number of records that existed, such as sagas.</param>
    /// <param name="Unfinished">The number of records that match, but are left because a saga or a job has not ended.</param>
    /// <param name="NotReached">
    /// Only for a tag: where data can remain that is not counted. "entity/{type}" has entities without a tag of this kind.
    /// "outbox/{name}" has failed messages.
    /// </param>
    /// <param name="AsOf">Only in a dry run. A purge with it leaves what has ended since, and counts that as unfinished.</param>
    internal sealed record PurgedBody(
        long Purged,
        long Unfinished,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? NotReached = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? AsOf = null);
}

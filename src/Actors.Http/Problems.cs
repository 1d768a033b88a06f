using System.Collections.Frozen;
using System.Diagnostics;
using System.Text.Json.Serialization;
using Actors.Feed;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors;

/// <summary>Maps each <see cref="ActorsErrorCode"/> to an RFC 9457 problem.</summary>
internal static class Problems
{
    internal const string ContentType = "application/problem+json";

    private static readonly FrozenDictionary<ActorsErrorCode, Row> Table = new Dictionary<ActorsErrorCode, Row>
    {
        [ActorsErrorCode.InvalidRequest] = new(400, "The request is not valid."),
        [ActorsErrorCode.MalformedJson] = new(400, "The body is not valid JSON."),
        [ActorsErrorCode.TooLarge] = new(413, "The request is too large."),
        [ActorsErrorCode.InvalidKey] = new(400, "The name is not valid."),
        [ActorsErrorCode.NotFound] = new(404, "Not found."),
        [ActorsErrorCode.Fenced] = new(503, "The request was interrupted by a failover.", Retryable: true),
        [ActorsErrorCode.OutcomeUnknown] = new(503, "The outcome of the request is unknown.", Retryable: true),
        [ActorsErrorCode.Unavailable] = new(503, "The service is temporarily unavailable.", Retryable: true),
        [ActorsErrorCode.RequestIdReused] = new(422, "The idempotency key was already used for a different request."),
        [ActorsErrorCode.PreconditionFailed] = new(412, "The precondition failed."),
        [ActorsErrorCode.PreconditionRequired] = new(428, "A precondition is required."),
        [ActorsErrorCode.StaleFencingToken] = new(412, "The fencing token is stale."),
        [ActorsErrorCode.NotSupported] = new(405, "The method or content type is not supported."),
        [ActorsErrorCode.InvalidCursor] = new(400, "The cursor is not valid."),
        [ActorsErrorCode.CursorExpired] = new(410, "The cursor has expired."),
        [ActorsErrorCode.RowHeld] = new(503, "A database transaction is holding the row.", Retryable: true),
        [ActorsErrorCode.Overloaded] = new(503, "The service is overloaded.", Retryable: true),
        [ActorsErrorCode.CrossSiteRequest] = new(403, "The request came from a web page of another site."),
        [ActorsErrorCode.HostNotAllowed] = new(403, "The host name is not allowed."),
        [ActorsErrorCode.LockHeld] = new(409, "The lock is held.", Retryable: true),
        [ActorsErrorCode.LeaseExpired] = new(410, "The lease has ended."),
        [ActorsErrorCode.TooManyWaiters] = new(429, "The wait queue is full.", Retryable: true),
        [ActorsErrorCode.LockModeConflict] = new(409, "The lock is in use in a different mode."),
        [ActorsErrorCode.SessionEnded] = new(410, "The session has ended."),
        [ActorsErrorCode.TooManyLocks] = new(429, "The session holds too many locks.", Retryable: true),
        [ActorsErrorCode.Deadlock] = new(409, "The request was chosen as the victim of a deadlock.", Retryable: true),
        [ActorsErrorCode.UpgradeConflict] = new(409, "Another holder is already waiting for an upgrade.", Retryable: true),
        [ActorsErrorCode.Recovering] = new(503, "The store is recovering from a restore.", Retryable: true),
        [ActorsErrorCode.RateLimited] = new(429, "The rate limit is exceeded.", Retryable: true),
        [ActorsErrorCode.NotLeader] = new(409, "The candidate is not the leader."),
        [ActorsErrorCode.TooManyCandidates] = new(429, "The role has too many candidates.", Retryable: true),
        [ActorsErrorCode.PartitionsDiffer] = new(409, "The group has a different number of partitions."),
        [ActorsErrorCode.NotMember] = new(409, "The membership has ended."),
        [ActorsErrorCode.TooManyMembers] = new(429, "The group has too many members.", Retryable: true),
        [ActorsErrorCode.UnknownEntityType] = new(404, "Unknown entity type."),
        [ActorsErrorCode.UnknownCommand] = new(404, "Unknown command."),
        [ActorsErrorCode.InvalidCommand] = new(422, "The command is not valid."),
        [ActorsErrorCode.CommandRefused] = new(409, "The entity refused the command."),
        [ActorsErrorCode.AlreadyUndone] = new(409, "The request was undone before it arrived."),
        [ActorsErrorCode.TooManyFences] = new(409, "The entity has too many fences."),
        [ActorsErrorCode.TooManyTimers] = new(409, "The entity has too many timers."),
        [ActorsErrorCode.SendLoop] = new(409, "The chain of sends is too long or too wide."),
        [ActorsErrorCode.HandlerFailed] = new(500, "The application's code has failed."),
        [ActorsErrorCode.SagaFailed] = new(409, "The saga did not complete."),
        [ActorsErrorCode.VersionAhead] = new(412, "The entity has not reached the required version."),
        [ActorsErrorCode.NotAttempted] = new(503, "The batch has not sent the item.", Retryable: true),
        [ActorsErrorCode.UnknownSagaDefinition] = new(404, "Unknown definition or job class."),
        [ActorsErrorCode.SagaInputDiffers] = new(409, "The id is already in use with different input."),
        [ActorsErrorCode.SagaNotCancellable] = new(409, "It can no longer be cancelled."),
        [ActorsErrorCode.SagaActionConflict] = new(409, "The status does not allow the action."),
        [ActorsErrorCode.InvalidSagaDefinition] = new(400, "The saga definition is not valid."),
        [ActorsErrorCode.SagaDefinitionConflict] = new(409, "The saga definition already exists with different content."),
        [ActorsErrorCode.SagaDefinitionInUse] = new(409, "The saga definition has sagas that have not ended."),
        [ActorsErrorCode.SubscriptionStopped] = new(409, "The subscription has stopped."),
        [ActorsErrorCode.SubscriptionConflict] = new(409, "The events of the subscription are handled elsewhere."),
        [ActorsErrorCode.InvalidSchedule] = new(400, "The schedule is not valid."),
        [ActorsErrorCode.ScheduleBusy] = new(409, "The schedule's last run has not ended."),
        [ActorsErrorCode.AddressNotAllowed] = new(422, "The address is not allowed."),
        [ActorsErrorCode.SigningKeyMissing] = new(409, "The silos have no signing key."),
        [ActorsErrorCode.NotAuthenticated] = new(401, "You are not signed in."),
        [ActorsErrorCode.NotAllowed] = new(403, "You are not allowed to do this."),
        [ActorsErrorCode.InvalidToken] = new(422, "The token is not valid."),
        [ActorsErrorCode.InvalidQuery] = new(400, "The query is not valid."),
        [ActorsErrorCode.IndexMissing] = new(400, "No index fits the query."),
        [ActorsErrorCode.IndexBuilding] = new(503, "The index is being built.", Retryable: true),
        [ActorsErrorCode.QueryIncomplete] = new(409, "Entities that may match the query cannot be read."),
        [ActorsErrorCode.StateUnreadable] = new(409, "The stored state does not fit its type.", Retryable: true),
        [ActorsErrorCode.Purged] = new(410, "The request was carried out earlier, and its outcome was purged."),
        [ActorsErrorCode.SagaNotEnded] = new(409, "The saga has not ended."),
        [ActorsErrorCode.OtherTenant] = new(409, "The record belongs to another tenant."),
        [ActorsErrorCode.StoreChangeRefused] = new(409, "The databases of the store cannot be changed now."),
    }.ToFrozenDictionary();

    /// <summary>The stable code in kebab case: the error code's name, or the entity's own reason.</summary>
    public static string CodeOf(Refusal refusal)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        return refusal.Reason ?? WireNames.Of(refusal.Code);
    }

    /// <summary>Returns the refusal as a problem. Its facts become members, and "retryAfterSeconds" is also sent as Retry-After.</summary>
    public static IResult From(Refusal refusal, int? status = null) => new ProblemResult(refusal, status);

    internal static int StatusOf(ActorsErrorCode code) => Table[code].Status;

    internal static string TitleOf(ActorsErrorCode code) => Table[code].Title;

    /// <summary>Documents the refusals that an endpoint can return.</summary>
    internal static TBuilder ProducesProblems<TBuilder>(this TBuilder builder, params ActorsErrorCode[] codes)
        where TBuilder : IEndpointConventionBuilder
    {
        builder.Add(endpoint => Describe(endpoint, codes));
        return builder;
    }

    internal static void Describe(EndpointBuilder endpoint, params ActorsErrorCode[] codes)
    {
        foreach (var status in codes.Select(StatusOf).Distinct()) Describe(endpoint, status);
        endpoint.Metadata.Add(new ProblemCodes(codes));
    }

    internal static void Describe(EndpointBuilder endpoint, int status)
        => endpoint.Metadata.Add(new ProducesResponseTypeMetadata(status, typeof(ProblemBody), [ContentType]));

    internal static async Task WriteAsync(HttpContext context, Refusal refusal, int? status = null)
    {
        var row = Table[refusal.Code];
        if (row.Retryable && EventSourceRetry.IsNeeded(context))
        {
            await EventSourceRetry.WriteAsync(context, refusal.Code).ConfigureAwait(false);
            return;
        }

        // An application that uses only UseActorsProblems has none of our services.
        var isAboutCaller = row.Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;
        if (isAboutCaller) context.RequestServices.GetService<CallerRefusals>()?.Report(context, refusal);
        if (refusal.Code == ActorsErrorCode.Overloaded) ConnectionGate.CloseIfBehind(context);
        var problem = BodyOf(context, refusal, status);
        if (refusal.Facts.TryGetValue("retryAfterSeconds", out var seconds)) context.Response.Headers.RetryAfter = seconds;
        context.Response.StatusCode = problem.Status;
        await context.Response.WriteAsJsonAsync(problem, ActorsJson.Options, ContentType, context.RequestAborted).ConfigureAwait(false);
    }

    internal static ProblemBody BodyOf(HttpContext context, Refusal refusal, int? status = null)
    {
        var row = Table[refusal.Code];
        return new ProblemBody(
            $"/problems/{WireNames.Of(refusal.Code)}",
            row.Title,
            status ?? row.Status,
            refusal.Detail,
            CodeOf(refusal),
            row.Retryable,
            Activity.Current?.TraceId.ToString() ?? context.TraceIdentifier)
        {
            Facts = refusal.Facts.ToDictionary(fact => fact.Key, object (fact) => long.TryParse(fact.Value, out var number) ? number : fact.Value),
        };
    }

    private sealed record Row(int Status, string Title, bool Retryable = false);

    private sealed class ProblemResult(Refusal refusal, int? status) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext) => WriteAsync(httpContext, refusal, status);
    }
}

/// <summary>What went wrong (RFC 9457). Further members are facts that a program can act on, such as 'fencingToken'.</summary>
/// <param name="Type">The kind of problem, as a URI reference.</param>
/// <param name="Title">What is wrong, in general.</param>
/// <param name="Status">The HTTP status code.</param>
/// <param name="Detail">What is wrong with this request, and what to do.</param>
/// <param name="Code">A stable code for programs, in kebab-case. An entity can return codes of its own.</param>
/// <param name="Retryable">Whether the same request can succeed later.</param>
/// <param name="TraceId">Identifies the request in logs and traces.</param>
internal sealed record ProblemBody(string Type, string Title, int Status, string Detail, string Code, bool Retryable, string TraceId)
{
    [JsonExtensionData]
    public Dictionary<string, object> Facts { get; init; } = [];
}

/// <summary>Endpoint metadata: the codes of the refusals that an endpoint can return.</summary>
internal sealed record ProblemCodes(ActorsErrorCode[] Codes);

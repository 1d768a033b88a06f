using Actors.Feed;
using Actors.Requests;
using Actors.Sagas;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

using static Actors.ActorsErrorCode;
using static Actors.Jobs.JobBodies;

namespace Actors.Jobs;

/// <summary>Jobs over HTTP. A job needs the rights of the saga with its name.</summary>
internal static class JobEndpoints
{
    internal static void MapJobs(this IEndpointRouteBuilder v1)
    {
        var jobs = v1.MapGroup("/jobs").WithTags("Jobs");
        jobs.MapPut("/{name}/{id}", EnqueueAsync).WithName("EnqueueJob").WithMetadata(RequestLoad.NewWork)
            .WithSummary("Enqueues a job. A repeat with the same input returns the same job.")
            .Produces<JobBody>(StatusCodes.Status201Created).ProducesProblems(UnknownSagaDefinition, SagaInputDiffers, Purged, TooLarge);
        jobs.MapGet("/{name}/{id}", DescribeAsync).WithName("DescribeJob")
            .WithSummary("Returns a job as it is now.").ProducesProblems(UnknownSagaDefinition, ActorsErrorCode.NotFound);
        jobs.MapGet("/{name}/{id}/observe", ObserveAsync).WithName("ObserveJob")
            .WithSummary("Streams a job as server-sent events: as it is now, and after each change until its end. 204 after the end.")
            .Produces<JobBody>(StatusCodes.Status200OK, "text/event-stream").Produces(StatusCodes.Status204NoContent)
            .ProducesProblems(UnknownSagaDefinition, ActorsErrorCode.NotFound, Purged, VersionAhead).WithMetadata(RequestLoad.Streams);
        jobs.MapPost("/{name}/{id}/actions/{verb}", ActAsync).WithName("ActOnJob")
            .WithSummary("Executes an operator's action on a job. The verb is 'retry' or 'cancel'.")
            .Produces<JobBody>(StatusCodes.Status202Accepted)
            .ProducesProblems(ActorsErrorCode.NotFound, SagaNotCancellable, SagaActionConflict, PreconditionFailed, RequestIdReused);
        jobs.MapGet("", ListAsync).WithName("ListJobs")
            .WithSummary("Lists jobs by name, status, id prefix, error code and tag, with only the start of their inputs.")
            .ProducesProblems(InvalidCursor);
        jobs.MapGet("/count", CountAsync).WithName("CountJobs").WithSummary("Counts jobs by status, with the same filters as the list.");
        jobs.MapBulkActions();
        v1.MapJobStatistics();
    }

    private static async Task<Versioned<JobBody>> EnqueueAsync(
        HttpContext http, ActorsClient actors, TimeProvider time, string name, string id, Body<EnqueueJobBody> body)
    {
        var options = body.Value.ToOptions(id);
        var (request, refusal) = JobRequest.Read(name, body.Value.Input.GetRawText(), options, time.GetUtcNow());
        if (refusal is not null) throw new RefusedException(refusal);

        var reply = await actors.Jobs.EnqueueAsync(request, options.At, http.RequestAborted).ConfigureAwait(false);
        if (reply.IsCreated) http.Response.Headers.Location = JsonReplies.PathOf(http.Request);
        return Answer(http, reply.Job!, reply.IsCreated ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private static async Task<Versioned<JobBody>> DescribeAsync(HttpContext http, ActorsClient actors, string name, string id)
        => Answer(http, await actors.Jobs.Get(name, id).DescribeAsync(http.RequestAborted).ConfigureAwait(false), StatusCodes.Status200OK);

    private static Task<IResult> ObserveAsync(HttpContext http, ActorsClient actors, string name, string id, LastEventId last)
    {
        var handle = actors.Jobs.Get(name, id);
        var mayRead = Caller.Can(http, Verb.Read);
        var stream = new RecordStream<JobDescription>(http, "job", job => Of(job, mayRead));
        return stream.OpenAsync(handle.Observe(last.ToVersion()));
    }

    private static async Task<Versioned<JobBody>> ActAsync(
        HttpContext http,
        ActorsClient actors,
        string name,
        string id,
        string verb,
        IdempotencyKey key,
        IfMatch match,
        OptionalBody<JobActionBody> body,
        CancellationToken cancellationToken)
    {
        var known = verb switch
        {
            "retry" => JobVerb.Retry,
            "cancel" => JobVerb.Cancel,
            _ => throw new RefusedException(new(ActorsErrorCode.NotFound, $"Unknown job action '{verb}'. Use 'retry' or 'cancel'.")),
        };
        var input = body.Value?.Input?.GetRawText();
        if (input is not null && !Caller.Can(http, Verb.Write))
        {
            var detail = $"An input decides what the job does, so it also needs the right 'sagas:write:{name}/{id}'.";
            throw new RefusedException(new Refusal(NotAllowed, detail));
        }

        var handle = actors.Jobs.Get(name, id);
        var action = new JobAction(known, key.Value ?? Guid.NewGuid().ToString("N"), body.Value?.Reason)
        {
            Input = input,
            IfVersion = match.Tags is null ? null : await match.Tags.ForWriteAsync(ReadVersionAsync).ConfigureAwait(false),
        };
        var job = await handle.ActAsync(action, cancellationToken).ConfigureAwait(false);
        return Answer(http, job, StatusCodes.Status202Accepted);

        async Task<long?> ReadVersionAsync() => (await handle.DescribeAsync(cancellationToken).ConfigureAwait(false)).Version;
    }

    private static async Task<Ok<ListBody<JobBody>>> ListAsync(
        HttpContext http, ActorsClient actors, JobFilter filter, QueryWord<JobStatus> status, QueryWord<JobOrder> order, Page page)
    {
        var request = filter.Request with
        {
            Status = status.Value,
            IsNewestFirst = order.Value == JobOrder.Newest,
            Limit = page.Limit,
            Cursor = page.Cursor,
        };
        var found = await actors.Jobs.ListAsync(request, http.RequestAborted).ConfigureAwait(false);
        var mayRead = Caller.Can(http, Verb.Read);
        return TypedResults.Ok(new ListBody<JobBody>([.. found.Items.Select(job => Of(job, mayRead))], found.NextCursor));
    }

    private static async Task<Ok<JobCountBody>> CountAsync(
        ActorsClient actors, JobFilter filter, QueryWord<JobStatus> status, CancellationToken cancellationToken)
    {
        var asOf = filter.Request.AsOf ?? await actors.Sagas.ReadClockAsync(cancellationToken).ConfigureAwait(false);
        var request = filter.Request with { Status = status.Value, DueBy = asOf };
        var counts = await actors.Jobs.CountByStatusAsync(request, cancellationToken).ConfigureAwait(false);
        var byStatus = counts.ToDictionary(one => WireNames.Of(one.Key), one => one.Value);
        return TypedResults.Ok(new JobCountBody(byStatus.Values.Sum(), byStatus, AsOf.Write(asOf)));
    }

    private static Versioned<JobBody> Answer(HttpContext http, JobDescription job, int status)
        => new(Of(job, Caller.Can(http, Verb.Read)), job.Version, status: status);
}

using System.Text.Json;
using Actors.Calls;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

using static Actors.ActorsErrorCode;
using static Actors.Jobs.JobBodies;

namespace Actors.Jobs;

/// <summary>Enqueues under a key. All other routes of jobs take the key as the job's id.</summary>
internal static class JobKeyEndpoints
{
    internal static void MapJobKeys(this IEndpointRouteBuilder v1)
        => v1.MapPost("/jobs/{name}/{id}/runs", EnqueueAsync).WithTags("Jobs").WithName("EnqueueJobByKey").WithMetadata(RequestLoad.NewWork)
            .WithSummary("Enqueues a job with the id as its key: it keeps or replaces the run that waits, or follows one that has begun.")
            .ProducesProblems(UnknownSagaDefinition, SagaInputDiffers, RequestIdReused, TooLarge);

    private static async Task<Ok<EnqueuedRunBody>> EnqueueAsync(
        HttpContext http, ActorsClient actors, TimeProvider time, string name, string id, IdempotencyKey key, Body<EnqueueRunBody> body)
    {
        var (request, refusal) = JobRequest.Read(name, body.Value.Input.GetRawText(), body.Value.ToOptions(id), time.GetUtcNow());
        if (refusal is not null) throw new RefusedException(refusal);

        var reply = await actors.Jobs.EnqueueByKeyAsync(request, key.Value ?? RequestIds.New(), http.RequestAborted).ConfigureAwait(false);
        var job = reply.Job is null ? null : Of(reply.Job, Caller.Can(http, Verb.Read));
        return TypedResults.Ok(new EnqueuedRunBody(reply.IsCreated, job));
    }

    /// <summary>An enqueue under a key.</summary>
    /// <param name="Input">The input that the job takes.</param>
    /// <param name="Replace">Whether this input, time and tags replace those of the run that waits. Default: false.</param>
    /// <param name="Tags">Find the job in lists and purges.</param>
    /// <param name="DelaySeconds">How long after this request it runs, up to 365 days.</param>
    /// <param name="At">When it runs (RFC 3339), instead of 'delaySeconds'.</param>
    internal sealed record EnqueueRunBody(
        JsonElement Input, bool? Replace = null, string[]? Tags = null, double? DelaySeconds = null, string? At = null)
    {
        internal JobOptions ToOptions(string key)
            => new EnqueueJobBody(Input, Tags, DelaySeconds, At).ToOptions(key) with { Id = null, Key = key, Replace = Replace is true };
    }

    /// <summary>The result of an enqueue under a key.</summary>
    /// <param name="Created">Whether it has added a run, instead of keeping or replacing one.</param>
    /// <param name="Job">The job. Left out if a repeat arrives after the job's retention.</param>
    internal sealed record EnqueuedRunBody(bool Created, JobBody? Job);
}

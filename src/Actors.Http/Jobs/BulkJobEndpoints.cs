using System.Collections.Concurrent;
using Actors.Requests;
using Actors.Sagas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

using static Actors.ActorsErrorCode;
using static Actors.Jobs.JobBodies;

namespace Actors.Jobs;

/// <summary>Retries or cancels one page of the jobs that match a filter, each in the version that was listed.</summary>
internal static class BulkJobEndpoints
{
    private const int ActionsAtOnce = 16;
    private const string HasNextRun = "Another run of its key follows, which may not match the filter. Cancel it alone to drop both.";

    internal static void MapBulkActions(this IEndpointRouteBuilder jobs)
    {
        jobs.MapPost("/actions/retry", RetryAsync).WithName("RetryJobs")
            .WithSummary("Retries one page of the failed jobs that match, or runs those with 'status=retrying' now."
                + " Repeat it with the cursor until there is none.")
            .ProducesProblems(InvalidCursor, RequestIdReused);
        jobs.MapPost("/actions/cancel", CancelAsync).WithName("CancelJobs")
            .WithSummary("Cancels one page of the jobs that match. It needs a status or 'due', and another filter or 'all' in the body."
                + " Repeat it with the cursor until there is none.")
            .ProducesProblems(InvalidCursor, RequestIdReused);
    }

    private static async Task<Ok<RetriedJobsBody>> RetryAsync(
        HttpContext http,
        ActorsClient actors,
        JobFilter filter,
        QueryWord<JobStatus> status,
        Page page,
        IdempotencyKey key,
        OptionalBody<RetryJobsBody> body)
    {
        if (status.Value is not (null or JobStatus.Failed or JobStatus.Retrying))
        {
            throw RequestHeaders.Refuse("Only jobs with the status 'failed' or 'retrying' can be retried together. Nothing was changed.");
        }

        var request = filter.Request with { Status = status.Value ?? JobStatus.Failed, Limit = page.Limit, Cursor = page.Cursor };
        var retry = ActionOf(JobVerb.Retry, body.Value?.Reason, key);
        var done = await ActAsync(actors.Jobs, request, retry, http.RequestAborted).ConfigureAwait(false);
        return TypedResults.Ok(new RetriedJobsBody(done.Changed.Count, done.Skipped, done.NextCursor));
    }

    private static async Task<Ok<CancelledJobsBody>> CancelAsync(
        HttpContext http,
        ActorsClient actors,
        JobFilter filter,
        QueryWord<JobStatus> status,
        Page page,
        IdempotencyKey key,
        OptionalBody<CancelJobsBody> body)
    {
        var namesNoState = status.Value is null && filter.Request.IsDue is null;
        if (namesNoState || status.Value is JobStatus.Succeeded or JobStatus.Cancelled)
        {
            throw RequestHeaders.Refuse("Name the jobs' status: 'scheduled', 'running', 'retrying' or 'failed'. Nothing was changed.");
        }

        if (filter.Request is { Name: null, Prefix: "", Code: null, Tag: null } && body.Value?.All is not true)
        {
            throw RequestHeaders.Refuse(
                "There is no filter, so nothing was changed. Add one such as 'name', or set 'all' in the body for the jobs of all names.");
        }

        var request = filter.Request with { Status = status.Value, Limit = page.Limit, Cursor = page.Cursor };
        var cancel = ActionOf(JobVerb.Cancel, body.Value?.Reason, key);
        var done = await ActAsync(actors.Jobs, request, cancel, http.RequestAborted).ConfigureAwait(false);
        var cancelled = done.Changed.Count(after => after == JobStatus.Cancelled);
        return TypedResults.Ok(new CancelledJobsBody(cancelled, done.Changed.Count - cancelled, done.Skipped, done.NextCursor));
    }

    private static JobAction ActionOf(JobVerb verb, string? reason, IdempotencyKey key)
        => new(verb, key.Value ?? Guid.NewGuid().ToString("N"), reason);

    private static async Task<Outcome> ActAsync(JobClient jobs, ListJobs request, JobAction action, CancellationToken cancellationToken)
    {
        var found = await jobs.ListAsync(request, cancellationToken).ConfigureAwait(false);
        var verb = action.Verb == JobVerb.Retry ? SagaVerb.Retry : SagaVerb.Cancel;
        var rules = new BulkRules(verb, NamesRestored: request.Code == SagaErrorCodes.Restored, NamesRefused: false);
        ConcurrentQueue<JobStatus> changed = [];
        List<SkippedJobBody> skipped = [];
        foreach (var batch in found.Items.Chunk(ActionsAtOnce))
        {
            var outcomes = await Task.WhenAll(batch.Select(ActOnOneAsync)).ConfigureAwait(false);
            skipped.AddRange(outcomes.OfType<SkippedJobBody>());
        }

        return new Outcome(changed, skipped, found.NextCursor);

        async Task<SkippedJobBody?> ActOnOneAsync(JobDescription job)
        {
            var skip = rules.Check(job.Error?.Code, isInDoubt: false, waitsAfterRefusal: false);
            if (skip is not null) return new SkippedJobBody(job.Name, job.Id, Explain(skip.Value));
            if (action.Verb == JobVerb.Cancel && job.NextRunAt is not null) return new SkippedJobBody(job.Name, job.Id, HasNextRun);
            try
            {
                var listed = action with { IfVersion = job.Version };
                var handle = jobs.Get(job.Name, job.StoredId);
                changed.Enqueue((await handle.ActAsync(job, listed, cancellationToken).ConfigureAwait(false)).Status);
                return null;
            }
            catch (ActorsException refused) when (IsAboutOneJob(refused.Code))
            {
                return new SkippedJobBody(job.Name, job.Id, "It has changed since it was listed, or no silo has its class.");
            }
        }
    }

    private static bool IsAboutOneJob(ActorsErrorCode code)
        => code is PreconditionFailed or SagaActionConflict or SagaNotCancellable or ActorsErrorCode.NotFound;

    private static string Explain(BulkSkip skip) => skip == BulkSkip.Restored
        ? "It may have run in the time that a restore has lost. Check that, and then retry it alone, or filter by the code 'restored'."
        : "It may have run, and a repeat may no longer be recognized. Check that, and then act on this job.";

    /// <summary>A cancellation of several jobs.</summary>
    /// <param name="Reason">Why. Kept in the audit events.</param>
    /// <param name="All">Allows the request with no other filter than the status.</param>
    internal sealed record CancelJobsBody(string? Reason = null, bool? All = null);

    /// <summary>The result of a cancellation of several jobs.</summary>
    /// <param name="Cancelled">The number of jobs that are cancelled.</param>
    /// <param name="Stopping">The number of running jobs that were only asked to stop. They can still succeed.</param>
    /// <param name="NotCancelled">The others that match.</param>
    /// <param name="NextCursor">The cursor of the next page. Left out if there is none.</param>
    internal sealed record CancelledJobsBody(int Cancelled, int Stopping, IReadOnlyList<SkippedJobBody> NotCancelled, string? NextCursor);

    /// <summary>The status of each job that has accepted the action, and the other jobs.</summary>
    private sealed record Outcome(IReadOnlyCollection<JobStatus> Changed, List<SkippedJobBody> Skipped, string? NextCursor);
}

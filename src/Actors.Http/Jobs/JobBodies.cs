using System.Text.Json;
using Actors.Input;
using Actors.Requests;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>The JSON of jobs over HTTP.</summary>
internal static class JobBodies
{
    private const string Hidden = "The message needs the right to read the job.";

    /// <summary>An operator can repair jobs without reading their data, which errors, tags and progress messages can quote.</summary>
    internal static JobBody Of(JobDescription job, bool mayRead) => new(
        job.Name,
        job.Id,
        job.Status,
        job.Version,
        job.EnqueuedAt,
        job.DueAt,
        job.UpdatedAt,
        job.Attempts,
        job.NextAttemptAt,
        job.Error is { } error ? new JobErrorBody(error.Code, mayRead ? error.Detail : Hidden) : null,
        job.Progress is { } progress ? new JobProgressBody(progress.Percent, mayRead ? progress.Message : null) : null,
        mayRead && job.Input.Length > 0 ? SagaBodies.Json(job.Input) : null,
        mayRead && !job.IsPurged ? job.InputStart : null,
        mayRead && job.Context.Count > 0 ? job.Context : null,
        mayRead && !job.Tags.IsDefaultOrEmpty ? job.Tags : null,
        job.IsPurged ? true : null,
        job.FailedAttempts.IsDefaultOrEmpty ? null : [.. job.FailedAttempts.Select(attempt => Of(attempt, mayRead))],
        mayRead ? job.StackTrace : null,
        job.Key,
        job.NextRunAt,
        job.Cancellation is { } cancellation ? Of(cancellation, mayRead) : null);

    private static JobCancellationBody Of(JobCancellation cancellation, bool mayRead)
        => mayRead ? new(cancellation.At, cancellation.Reason, cancellation.By) : new(cancellation.At, Reason: null, By: null);

    private static JobAttemptBody Of(JobAttempt attempt, bool mayRead)
        => new(attempt.Number, attempt.At, attempt.Code, mayRead ? attempt.Detail : Hidden);

    /// <summary>A new job. It has no member for the context, which only the application can set.</summary>
    /// <param name="Input">The input that the job takes.</param>
    /// <param name="Tags">Find the job in lists and purges.</param>
    /// <param name="DelaySeconds">How long after this request it runs, up to 365 days.</param>
    /// <param name="At">When it runs (RFC 3339), instead of 'delaySeconds'.</param>
    internal sealed record EnqueueJobBody(JsonElement Input, string[]? Tags = null, double? DelaySeconds = null, string? At = null)
    {
        internal JobOptions ToOptions(string id) => new() { Id = id, Tags = Tags ?? [], Delay = ReadDelay(), At = ReadTime() };

        private TimeSpan? ReadDelay()
        {
            if (DelaySeconds is not { } seconds) return null;
            if (seconds >= 0 && seconds <= SagaRules.WaitMax.TotalSeconds) return TimeSpan.FromSeconds(seconds);
            throw RequestHeaders.Refuse(FormattableString.Invariant($"'delaySeconds' is {seconds}. Use 0 s to 365 days."));
        }

        private DateTimeOffset? ReadTime()
        {
            if (At is null) return null;
            return TimeInput.TryRead(At, out var time, out var fault) ? time : throw RequestHeaders.Refuse($"'at' is not valid. {fault}");
        }
    }

    /// <summary>An operator's action on a job.</summary>
    /// <param name="Reason">Why. Kept in the audit event.</param>
    /// <param name="Input">With 'retry': the input with which the job runs. A secret that is still '***' is kept.</param>
    internal sealed record JobActionBody(string? Reason = null, JsonElement? Input = null);

    /// <summary>A retry of several jobs.</summary>
    /// <param name="Reason">Why. Kept in the audit events.</param>
    internal sealed record RetryJobsBody(string? Reason = null);

    /// <summary>The result of a retry of several jobs.</summary>
    /// <param name="Retried">The number of jobs that were retried.</param>
    /// <param name="NotRetried">The others that match.</param>
    /// <param name="NextCursor">The cursor of the next page. Left out if there is none.</param>
    internal sealed record RetriedJobsBody(int Retried, IReadOnlyList<SkippedJobBody> NotRetried, string? NextCursor);

    /// <summary>A job that an action on several jobs has not changed.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Id">Its id.</param>
    /// <param name="Detail">Why, and what to do.</param>
    internal sealed record SkippedJobBody(string Name, string Id, string Detail);

    /// <summary>A job. Its input, context, tags and messages need the right to read it.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Id">Its id.</param>
    /// <param name="Status">Its status.</param>
    /// <param name="Version">Rises when it fails, is retried by an operator, or ends.</param>
    /// <param name="EnqueuedAt">When it reached the cluster.</param>
    /// <param name="DueAt">When it was or is due for its first attempt. A retry before that time makes it due at once.</param>
    /// <param name="UpdatedAt">When its version last rose.</param>
    /// <param name="Attempts">How many attempts have failed since it was enqueued or retried. 0 once it has ended.</param>
    /// <param name="NextAttemptAt">When it is tried next. The time of a retry has passed while that waits for a limit, or runs.</param>
    /// <param name="Error">Why it is retried, has failed, was cancelled, or is held back.</param>
    /// <param name="Progress">What it has last reported.</param>
    /// <param name="Input">Its input, with '***' instead of secrets. Left out in lists.</param>
    /// <param name="InputStart">Only in lists: the first 120 characters of that JSON.</param>
    /// <param name="Context">The context of the request that enqueued it.</param>
    /// <param name="Tags">The tags that it was enqueued with.</param>
    /// <param name="Purged">True if its data was erased.</param>
    /// <param name="FailedAttempts">Its last five failed attempts, the oldest first. Left out in lists, and after its success.</param>
    /// <param name="StackTrace">The stack trace of the last of those. It needs the right to read the job.</param>
    /// <param name="Key">Its key, which is also its id. Left out if it has none.</param>
    /// <param name="NextRunAt">When one more run is due, because the key was enqueued after this run had begun.</param>
    /// <param name="Cancellation">Set once a cancellation was asked for. A job that runs can still succeed after that.</param>
    internal sealed record JobBody(
        string Name,
        string Id,
        JobStatus Status,
        long Version,
        DateTimeOffset EnqueuedAt,
        DateTimeOffset DueAt,
        DateTimeOffset UpdatedAt,
        int Attempts,
        DateTimeOffset? NextAttemptAt,
        JobErrorBody? Error,
        JobProgressBody? Progress,
        JsonElement? Input,
        string? InputStart,
        IReadOnlyDictionary<string, string>? Context,
        IReadOnlyList<string>? Tags,
        bool? Purged,
        IReadOnlyList<JobAttemptBody>? FailedAttempts,
        string? StackTrace,
        string? Key,
        DateTimeOffset? NextRunAt,
        JobCancellationBody? Cancellation);

    /// <summary>The request to cancel a job.</summary>
    /// <param name="At">When it arrived.</param>
    /// <param name="Reason">Why. It needs the right to read the job.</param>
    /// <param name="By">The caller. It needs the right to read the job.</param>
    internal sealed record JobCancellationBody(DateTimeOffset At, string? Reason, string? By);

    /// <summary>An attempt that has failed.</summary>
    /// <param name="Number">1 for the first one since the job was enqueued or retried.</param>
    /// <param name="At">When it failed.</param>
    /// <param name="Code">A stable code, such as 'call-failed' for an exception.</param>
    /// <param name="Detail">For an exception, its type and message.</param>
    internal sealed record JobAttemptBody(int Number, DateTimeOffset At, string Code, string Detail);

    /// <summary>Why a job has not succeeded.</summary>
    /// <param name="Code">A stable code, such as 'call-failed' for an exception.</param>
    /// <param name="Detail">For an exception, its type and message.</param>
    internal sealed record JobErrorBody(string Code, string Detail);

    /// <summary>How far a job is.</summary>
    /// <param name="Percent">0 to 100.</param>
    /// <param name="Message">What it is doing.</param>
    internal sealed record JobProgressBody(int Percent, string? Message);

    /// <summary>The number of jobs.</summary>
    /// <param name="Count">All together.</param>
    /// <param name="ByStatus">By status.</param>
    /// <param name="AsOf">Pass it to an action with the same filters. That then changes nothing that was not counted.</param>
    internal sealed record JobCountBody(long Count, IReadOnlyDictionary<string, long> ByStatus, string AsOf);
}

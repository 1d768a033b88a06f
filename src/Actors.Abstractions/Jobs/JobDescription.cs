using System.Collections.Immutable;

namespace Actors.Jobs;

/// <summary>A job with its status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobDescription")]
public sealed record JobDescription
{
    /// <summary>The name of the job's input in kebab case, or that in its <see cref="JobAttribute"/>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The job's id, unique among the jobs with its name.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The job's <see cref="JobOptions.Key"/>, which is also its id; null if it has none.</summary>
    [Id(40)]
    public string? Key { get; init; }

    /// <summary>When one more run is due, because the key was enqueued after this run had begun; null if none follows.</summary>
    [Id(41)]
    public DateTimeOffset? NextRunAt { get; init; }

    /// <summary>The status.</summary>
    [Id(2)]
    public required JobStatus Status { get; init; }

    /// <summary>The input as JSON text; empty in a list.</summary>
    [Id(3)]
    public required string Input { get; init; }

    /// <summary>In a list, the beginning of the input, with its secrets hidden; otherwise null.</summary>
    [Id(30)]
    internal string? InputStart { get; init; }

    /// <summary>The context of the request that enqueued the job.</summary>
    [Id(4)]
    public ActorsContext Context { get; init; } = ActorsContext.Empty;

    /// <summary>The tags that the job was enqueued with.</summary>
    [Id(5)]
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>When the job reached the cluster, by the database's clock.</summary>
    [Id(6)]
    public required DateTimeOffset EnqueuedAt { get; init; }

    /// <summary>When the job was or is due for its first attempt. A retry before that time makes it due at once.</summary>
    [Id(7)]
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>When the job last failed for good, was retried by an operator, or ended. Otherwise when it was enqueued.</summary>
    [Id(8)]
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>How many attempts have failed since the job was enqueued or retried. 0 once it has ended.</summary>
    [Id(9)]
    public int Attempts { get; init; }

    /// <summary>
    /// When the job is tried next; null if it waits for no time. For a job that is retrying, the time has passed while that attempt
    /// waits for a limit, or runs.
    /// </summary>
    [Id(10)]
    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>Why the job is retried, has failed, was cancelled, or is held back; otherwise null.</summary>
    [Id(11)]
    public JobError? Error { get; init; }

    /// <summary>What the job has last reported; null if it has not.</summary>
    [Id(12)]
    public JobProgress? Progress { get; init; }

    /// <summary>Whether a purge has erased the job's input, context, error and tags.</summary>
    [Id(13)]
    public bool IsPurged { get; init; }

    /// <summary>The last five attempts that have failed, the oldest first. Empty in a list, and once the job has succeeded.</summary>
    [Id(15)]
    public ImmutableArray<JobAttempt> FailedAttempts { get; init; } = [];

    /// <summary>The stack trace of the last of <see cref="FailedAttempts"/>, cut to 6,000 characters; null if it threw nothing.</summary>
    [Id(16)]
    public string? StackTrace { get; init; }

    /// <summary>Whether the job has succeeded or was cancelled. A job that has failed can still be retried.</summary>
    public bool IsFinal => Status is JobStatus.Succeeded or JobStatus.Cancelled;

    /// <summary>
    /// Rises when the job fails for good, ends, gets another run, or an operator acts. An action can name it as its condition.
    /// </summary>
    [Id(14)]
    internal long Version { get; init; }

    /// <summary>The key of the job's row. That of a tenant's key also names the tenant.</summary>
    [Id(42)]
    internal string StoredId { get; init; } = "";

    /// <summary>The request to cancel the job; null if there was none.</summary>
    [Id(43)]
    internal JobCancellation? Cancellation { get; init; }

    /// <summary>Rises with each change that observers see.</summary>
    [Id(44)]
    internal long Revision { get; init; }

    /// <summary>The time that the job was enqueued for, even if an operator has run it earlier; null if that was at once.</summary>
    [Id(45)]
    internal DateTimeOffset? PlannedAt { get; init; }
}

/// <summary>A request to cancel a job.</summary>
/// <param name="At">When it was stored, by the database's clock.</param>
/// <param name="Reason">Why, or null.</param>
/// <param name="By">The caller's name, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobCancellation")]
internal sealed record JobCancellation([property: Id(0)] DateTimeOffset At, [property: Id(1)] string? Reason, [property: Id(2)] string? By);

/// <summary>The status of a job.</summary>
public enum JobStatus
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The job waits for its time, for a limit, or for a build that has its class.</summary>
    Scheduled = 1,

    /// <summary>A silo executes the job, or is about to.</summary>
    Running = 2,

    /// <summary>An attempt has failed, and another one follows.</summary>
    Retrying = 3,

    /// <summary>The job's method has returned. Final.</summary>
    Succeeded = 4,

    /// <summary>The job is no longer tried. It waits until an operator retries or cancels it.</summary>
    Failed = 5,

    /// <summary>The job was cancelled before it had succeeded. What its attempts have done stays. Final.</summary>
    Cancelled = 6,
}

/// <summary>Why a job has not succeeded.</summary>
/// <param name="Code">A stable code, such as "call-failed" for an exception, "timeout" or "cancelled".</param>
/// <param name="Detail">A message. For an exception, its type and message.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobError")]
public sealed record JobError([property: Id(0)] string Code, [property: Id(1)] string Detail);

/// <summary>An attempt of a job that has failed.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobAttempt")]
public sealed record JobAttempt
{
    /// <summary>Its <see cref="JobContext.Attempt"/>. An operator's retry begins with 1 again.</summary>
    [Id(0)]
    public required int Number { get; init; }

    /// <summary>When it failed, by the database's clock.</summary>
    [Id(1)]
    public required DateTimeOffset At { get; init; }

    /// <summary>A stable code, such as "call-failed" for an exception, or "timeout".</summary>
    [Id(2)]
    public required string Code { get; init; }

    /// <summary>A message. For an exception, its type and message.</summary>
    [Id(3)]
    public required string Detail { get; init; }
}

/// <summary>How far a job is.</summary>
/// <param name="Percent">0 to 100.</param>
/// <param name="Message">What the job is doing, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobProgress")]
public sealed record JobProgress([property: Id(0)] int Percent, [property: Id(1)] string? Message);

using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Attempts;
using Actors.Leases;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Jobs;

/// <summary>A job, as its row stores it. Members that have their default value are left out.</summary>
internal sealed record JobState
{
    /// <summary>The limit of the inputs of a job and of the run that follows it, together. The record has room for more.</summary>
    internal const int InputBytesMax = 512 * 1024;

    /// <summary>The lane of the jobs that have claimed their lock. They do not wait for room in it.</summary>
    internal const string HoldersLane = "";

    private const int CurrentFormat = 7;

    internal static RecordType<JobState> Type { get; } = new()
    {
        Facets = JobFacets.Of,
        PlaceOf = job => job.Place,
        OwnerOf = job => job.Context.Tenant,
        SortKey = job => WorkRows.SortKeyOf(job.StartedAt),
        IsWhole = job => job.Input.Text is not null,
        LatestFormat = CurrentFormat,
        Owns = WorkRows.IsJob,
        ReadEarlier = LegacyJobs.Read,
        FindBreach = FindViolation,
    };

    /// <summary>It must stay the first member.</summary>
    public int Format { get; init; } = CurrentFormat;

    public required JsonText Input { get; init; }

    /// <summary>The hash of the input as it was sent; null if <see cref="Input"/> is that text.</summary>
    public string? SentHash { get; init; }

    /// <summary>The hash of the input that the job had before an operator first changed it; null if none has.</summary>
    public string? FirstInput { get; init; }

    /// <summary>The random number in the job's idempotency key. Callers must never see it.</summary>
    public required long Nonce { get; init; }

    /// <summary>The random number that the caller has sent, to recognize its own enqueue. Null if it is <see cref="Nonce"/>.</summary>
    public long? CallerNonce { get; init; }

    /// <summary>The key of the job's receipts, if an earlier release has given it one that <see cref="Nonce"/> does not tell.</summary>
    public string? ReceiptKey { get; init; }

    /// <summary>The trace and the context of the request that enqueued the job, or null.</summary>
    public Metadata? Metadata { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>When the row was created. Lists are ordered by it, so it stays when a key gets another run.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The time that the job was enqueued for; null if that was at once.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>When an operator has run the job before <see cref="DueAt"/>; null if none has.</summary>
    public DateTimeOffset? RunEarlyAt { get; init; }

    /// <summary>From when the job may run; null if that is its first due time. It keeps this place while it is claimed.</summary>
    public DateTimeOffset? ReadyAt { get; init; }

    /// <summary>The lock of the job's Hold; null if it has none, or was stored without its class.</summary>
    public string? Lane { get; init; }

    /// <summary>Whether a silo has moved the job to another lane. That happens only once, because a key can differ each time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasChangedLane { get; init; }

    /// <summary>The silo that runs the job, or null.</summary>
    public JobClaim? Claim { get; init; }

    /// <summary>The job's request for its lock, from before it is sent until the job gives it up. Otherwise null.</summary>
    public LockClaim? Hold { get; init; }

    /// <summary>Whether the job waits in the line of its lock, instead of the queue. The lock notifies it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInLine { get; init; }

    /// <summary>The requests that the job has given up, until their locks have confirmed that. Null if there are none.</summary>
    public ImmutableArray<LockClaim>? Releases { get; init; }

    /// <summary>Succeeded, failed or cancelled; null while the job continues by itself.</summary>
    public JobStatus? Outcome { get; init; }

    /// <summary>The retention that the job's class had when the job ended. Null if that was the default, or is unknown.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>How many attempts have failed since the job was enqueued or retried.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Attempts { get; init; }

    /// <summary>How many processes have ended while they had claimed the job.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Crashes { get; init; }

    /// <summary>When the first attempt that may have had an effect began; null if there was none.</summary>
    public DateTimeOffset? FirstAttemptAt { get; init; }

    /// <summary>The end of the delay that the job waits for, or has waited for before its current retry. Otherwise null.</summary>
    public DateTimeOffset? NextAttemptAt { get; init; }

    public JobError? Error { get; init; }

    /// <summary>Whether the last silo that had the job could not run it. <see cref="Error"/> says why.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsBuild { get; init; }

    /// <summary>The last attempts that have failed, the oldest first; null if there are none, or the job has succeeded.</summary>
    public ImmutableArray<JobAttempt>? FailedAttempts { get; init; }

    /// <summary>What the last of those attempts has thrown, or null.</summary>
    public string? StackTrace { get; init; }

    public JobProgress? Progress { get; init; }

    /// <summary>The request to cancel the job, or null. The job begins no attempt after it.</summary>
    public JobCancellation? Cancellation { get; init; }

    /// <summary>The runs of a job with a key; null for other jobs.</summary>
    public KeyState? Key { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPurged { get; init; }

    /// <inheritdoc cref="JobDescription.Version"/>
    public required long Version { get; init; }

    /// <summary>When the job got its <see cref="Version"/>; null if that was at <see cref="StartedAt"/>.</summary>
    public DateTimeOffset? UpdatedAt { get; init; }

    /// <summary>The row's version at the last change that observers see.</summary>
    public long Revision { get; init; }

    /// <summary>When the job got its status. Null if it has had that since its start, or has ended.</summary>
    public DateTimeOffset? StatusSince { get; init; }

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;

    internal JobStatus Status => this switch
    {
        { Outcome: { } outcome } => outcome,
        { AwaitsBuild: true, Claim: null } or { Key.HasBegun: false } => JobStatus.Scheduled,
        { Attempts: > 0 } => JobStatus.Retrying,
        { Claim: not null } => JobStatus.Running,
        _ => JobStatus.Scheduled,
    };

    /// <summary>Whether it has succeeded or was cancelled. A job that has failed can still be retried.</summary>
    internal bool IsFinal => Outcome is JobStatus.Succeeded or JobStatus.Cancelled;

    /// <summary>The one rule of the queue: a job that continues by itself is in it, unless a silo or a lock has the job.</summary>
    internal bool IsQueued => Outcome is null && Claim is null && !IsInLine;

    internal DateTimeOffset FirstDueAt => DueAt ?? StartedAt;

    internal DateTimeOffset PlaceAt => ReadyAt ?? FirstDueAt;

    internal DateTimeOffset ChangedAt => UpdatedAt ?? StartedAt;

    internal QueuePlace? Place => IsQueued ? new QueuePlace(PlaceAt, Hold is null ? Lane : HoldersLane) : null;

    /// <summary>Tells a repeated enqueue from one with another input.</summary>
    internal string InputHash => SentHash ?? WorkInputs.HashOf(Input.Text);

    /// <summary>Returns the key of the job's receipts, which never changes.</summary>
    internal string ReceiptKeyOf(string name, string id) => ReceiptKey ?? AttemptKeys.Hash(SagaKeys.Do(name, id, Nonce, JobRules.Step));

    /// <summary>
    /// Returns the key that the job passes to services. They refuse a known key with another body, so each input has its own key, also if
    /// an operator goes back to an earlier one.
    /// </summary>
    internal string ServiceKeyOf(string receiptKey)
    {
        if (FirstInput is null) return receiptKey;
        var current = WorkInputs.HashOf(Input.Text);
        return current == FirstInput ? receiptKey : AttemptKeys.Hash($"{receiptKey}/{current}");
    }

    /// <summary>Gives up the job's lock, if it has asked for one.</summary>
    internal JobState WithoutHold()
        => Hold is null ? this : this with { Hold = null, IsInLine = false, Releases = (Releases ?? []).Add(Hold) };

    private static string? FindViolation(Transition<JobState> change)
    {
        var (before, after) = (change.Before.State, change.After.State);
        if (after is null) return before is { IsFinal: true, Releases: null } ? null : "a job is deleted before its end";
        if (after.Outcome is not null && after is not { Claim: null, Hold: null }) return "a job that has stopped has a claim or a lock";
        if (after.IsInLine && after is not { Claim: null, Hold: not null }) return "a job waits for a lock that will not notify it";

        var isTakenOver = before?.Claim is { } first && after.Claim is { } second && first != second;
        return isTakenOver ? "a job is claimed twice" : null;
    }
}

/// <summary>A silo's right to run a job.</summary>
/// <param name="Silo">The silo's address, with its generation.</param>
/// <param name="Version">The row's version at the claim. It never repeats, and tells whether the store was restored since.</param>
/// <param name="At">When the silo made it, by the database's clock.</param>
internal sealed record JobClaim(string Silo, long Version, DateTimeOffset At)
{
    /// <summary>Whether it is the first claim of a key's run. If it calls no method, that run has still not begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool BeginsRun { get; init; }
}

/// <summary>What only a job with a key stores. The rest of its row is its current run.</summary>
internal sealed record KeyState
{
    /// <summary>When the current run was enqueued.</summary>
    public required DateTimeOffset EnqueuedAt { get; init; }

    /// <summary>Whether the current run may have begun. It may have read its data, so it serves no later enqueue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasBegun { get; init; }

    /// <summary>The run that follows the current one, or null.</summary>
    public NextRun? Next { get; init; }
}

/// <summary>A run of a key that waits for the current one.</summary>
/// <param name="Job">What its enqueue has given it.</param>
/// <param name="EnqueuedAt">When it was enqueued.</param>
/// <param name="Version">The row's version at the enqueue, which tells whether the store was restored since.</param>
internal sealed record NextRun(NewJob Job, DateTimeOffset EnqueuedAt, long Version)
{
    /// <summary>Whether it was enqueued with Replace, so that the current run makes no further attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Replaces { get; init; }

    internal DateTimeOffset DueAt => Job.DueAt ?? EnqueuedAt;
}

/// <summary>All that an enqueue gives to a job or a run. <see cref="JobState"/> documents the members.</summary>
internal sealed record NewJob
{
    public required JsonText Input { get; init; }

    public string? SentHash { get; init; }

    public required long Nonce { get; init; }

    public long? CallerNonce { get; init; }

    public DateTimeOffset? DueAt { get; init; }

    public Metadata? Metadata { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    public string? Lane { get; init; }

    /// <summary>Why it will wait, as far as the silo knows; otherwise null.</summary>
    [JsonIgnore]
    public JobError? Wait { get; init; }

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;
}

using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Erasure;
using Actors.Jobs;
using Actors.Leases;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Reads the jobs of 0.6.0 and 0.7.0, which stored each as a saga with one step.</summary>
internal static class LegacyJobs
{
    /// <summary>The tag of all their rows.</summary>
    internal const string Tag = "job";

    private const int LatestFormat = 6;

    /// <summary>A long conversion must not block counts. The last try takes the rows that it meets halfway for scheduled.</summary>
    private const int CountTriesMax = 5;

    /// <summary>The statuses of their rows. Those of jobs that continue by themselves come first.</summary>
    internal static readonly ImmutableArray<string> Statuses =
        ["running", "waiting", "paused", "stuck", "completed", "compensated", "terminated"];

    private static readonly JobError Paused = new("paused", "An operator has paused this job. Retry it to let it run, or cancel it.");

    /// <summary>Returns the tag of their rows that have a status.</summary>
    internal static string TagOf(JobStatus status) => $"{Tag}:{WireNames.Of(status)}";

    /// <summary>Returns the statuses that their rows can have for the status of a job.</summary>
    internal static ImmutableArray<string> StatusesOf(JobStatus status) => status switch
    {
        JobStatus.Scheduled => ["running", "waiting"],
        JobStatus.Succeeded => ["completed"],
        JobStatus.Failed => ["stuck", "paused"],
        JobStatus.Cancelled => ["compensated", "terminated"],
        _ => ["running"],
    };

    /// <summary>Whether any of their rows is left.</summary>
    internal static async Task<bool> AnyAsync(StoreListings store, CancellationToken cancellationToken)
    {
        var query = WorkRows.Everything with { Tag = Tag, CountMax = 1 };
        return await store.AskAsync(one => one.CountAsync(query, cancellationToken)) > 0;
    }

    /// <summary>Counts those of a query's rows that are theirs, and have a status. The query's own tag is ignored.</summary>
    internal static Task<long> CountAsync(StoreListings store, RecordQuery query, JobStatus status, CancellationToken cancellationToken)
        => store.AskAsync(one => one.CountAsync(query with { Tag = TagOf(status) }, cancellationToken));

    /// <summary>Counts the jobs of a search without a tag, in both formats. A row that is converted meanwhile counts once.</summary>
    internal static async Task<Dictionary<JobStatus, long>> CountWithCurrentAsync(
        StoreListings store, JobSearch search, CancellationToken cancellationToken)
    {
        // In other kinds, their statuses are those of sagas.
        var kinds = (await WorkRows.FindFirstRowsAsync(store, Tag, cancellationToken)).Select(first => first.Key.Kind).ToHashSet();
        var tagged = await CountTaggedAsync();
        for (var tries = 1; ; tries++)
        {
            var before = tagged;
            var counts = JobFacets.Sum(await search.Rows.CountByStatusAsync(), StatusOfRows);
            tagged = await CountTaggedAsync();

            // Such rows only become fewer, so equal numbers mean that none was converted between the statements.
            if (tagged != before && tries < CountTriesMax) continue;

            counts[JobStatus.Running] += tagged.Running;
            counts[JobStatus.Retrying] += tagged.Retrying;
            counts[JobStatus.Scheduled] -= tagged.Running + tagged.Retrying;
            return counts;
        }

        // Only their tags tell these from the jobs that are scheduled.
        async Task<(long Running, long Retrying)> CountTaggedAsync() => (
            await CountAsync(store, search.Query, JobStatus.Running, cancellationToken),
            await CountAsync(store, search.Query, JobStatus.Retrying, cancellationToken));

        JobStatus? StatusOfRows(StatusCount some)
            => JobFacets.Read(some.Status) ?? (kinds.Contains(some.Kind) ? StatusOf(some.Status) : null);
    }

    /// <summary>Returns the status that a count of their rows stands for. It takes a job that runs for one that is about to.</summary>
    internal static JobStatus StatusOf(string stored) => JobFacets.All.FirstOrDefault(status => StatusesOf(status).Contains(stored));

    /// <summary>Returns the job of such a row; null for a row in the current format.</summary>
    internal static JobState? Read(StoredRecord stored)
    {
        if (stored.Status.StartsWith(WorkRows.JobPrefix, StringComparison.Ordinal)) return null;

        var row = StateJson.Read<Row>(RowFormats.Unwrap(stored, LatestFormat));
        var outcome = OutcomeOf(row.Status);
        var holds = row.Holds ?? [];
        var hold = holds.FirstOrDefault(one => !one.IsOver && outcome is null)?.Claim;
        ImmutableArray<LockClaim> releases = [.. holds.Select(one => one.Claim).Where(claim => claim != hold)];

        // A job in the line of its lock has the time at which it would ask again. It asks at once instead, and keeps its place there.
        var delayEnd = row.AwaitedNews is null ? row.RetryAt : null;
        var readyAt = row.Job.Place?.At ?? delayEnd ?? RetriedAt(row);
        var retryAt = row.Attempts > 0 ? row.Job.NextAttemptAt : null;
        var isClaimed = outcome is null && row is { Driver: not null, RetryAt: null, Status: SagaStatus.Running, Job.IsQueued: false };
        var cancellation = row.History.FirstOrDefault(entry => entry.Op is "cancel" or "terminate");
        var version = row.Version == 0 ? stored.Version : row.Version;
        return new JobState
        {
            Input = row.Input,
            SentHash = row.InputHash,
            FirstInput = row.Job.FirstInput,
            Nonce = row.Start,
            CallerNonce = row.CallerNonce,
            ReceiptKey = ReceiptKeyOf(stored.Key, row),
            Metadata = row.Metadata ?? Metadata.Of(row.Trace, context: null),
            Tags = row.Tags,
            StartedAt = row.StartedAt,
            DueAt = row.DueAt,
            RunEarlyAt = row.History.FirstOrDefault(entry => entry.Op == "retry" && entry.At < row.DueAt)?.At,
            ReadyAt = outcome is null ? readyAt : null,
            Lane = row.Job.Place?.Lock ?? hold?.Lock,
            HasChangedLane = row.Job.Place?.HasChangedLane is true,
            Claim = isClaimed ? new JobClaim(row.Driver!, stored.Version, row.CallSince) : null,
            Hold = hold,
            Releases = releases.IsEmpty ? null : releases,
            Outcome = outcome,
            Attempts = row.Attempts,
            Crashes = row.TakeOvers,
            FirstAttemptAt = row.InDoubt ? row.CallSince : null,
            NextAttemptAt = outcome is null ? delayEnd ?? retryAt : null,
            Error = ErrorOf(row),
            AwaitsBuild = row.Status == SagaStatus.Waiting,
            FailedAttempts = row.Job.FailedAttempts,
            StackTrace = row.Job.StackTrace,
            Progress = row.Job.Progress,
            Cancellation = CancellationOf(row, cancellation),
            Key = row.Job.Key is { } key ? KeyOf(key, hasStopped: outcome is not null) : null,
            IsPurged = row.InputHash == ClearingMachine.PurgedInput,
            Version = version,
            UpdatedAt = row.UpdatedAt,
            Revision = Math.Max(row.Job.Revision, version),
        };
    }

    /// <summary>A single job can no longer be paused. One that has failed also waits for an operator.</summary>
    private static JobStatus? OutcomeOf(SagaStatus status) => status switch
    {
        SagaStatus.Completed => JobStatus.Succeeded,
        SagaStatus.Compensated or SagaStatus.Terminated => JobStatus.Cancelled,
        SagaStatus.Stuck or SagaStatus.Paused => JobStatus.Failed,
        _ => null,
    };

    private static JobError? ErrorOf(Row row)
    {
        if (row.Status == SagaStatus.Paused) return Paused;
        var error = row.Status == SagaStatus.Compensated ? row.Cause : row.LastError;
        return error is null ? null : new JobError(error.Code, error.Detail);
    }

    private static DateTimeOffset? RetriedAt(Row row) => row.History.LastOrDefault(entry => entry.Op == "retry")?.At;

    /// <summary>A full history has dropped its oldest entries, but a cancellation that waits for an attempt must not be lost.</summary>
    private static JobCancellation? CancellationOf(Row row, SagaHistoryEntry? entry)
    {
        if (entry is not null) return new JobCancellation(entry.At, entry.Detail, entry.By);
        return row.Job.Cancellation is { } pending ? new JobCancellation(row.UpdatedAt, pending.Detail, By: null) : null;
    }

    /// <summary>Returns null unless an operator has renewed the key through the API of sagas.</summary>
    private static string? ReceiptKeyOf(RecordKey key, Row row)
    {
        var (_, renewals) = LegacyPlanHashes.Read(row.PlanHash);
        var newKeys = row.NewKeys?.GetValueOrDefault(JobRules.Step) ?? 0;
        if (renewals == 0 && newKeys == 0) return null;

        var step = newKeys == 0 ? JobRules.Step : $"{JobRules.Step}+{newKeys}";
        return AttemptKeys.Hash(SagaKeys.Do(JobRules.NameOf(key.Kind), key.Key, row.Start - renewals, step));
    }

    private static KeyState KeyOf(KeyRow key, bool hasStopped)
    {
        var state = new KeyState { EnqueuedAt = key.EnqueuedAt, HasBegun = key.HasBegun || hasStopped };
        if (key.Next is not { } next) return state;

        var job = new NewJob
        {
            Input = next.Input,
            SentHash = next.InputHash,
            Nonce = next.Nonce,
            DueAt = next.DueAt,
            Metadata = next.Metadata,
            Tags = next.Tags,
        };
        return state with { Next = new NextRun(job, next.EnqueuedAt, next.Version) };
    }

    private sealed record Row(
        JsonText Input,
        string InputHash,
        string PlanHash,
        long Start,
        long? CallerNonce,
        SagaStatus Status,
        ImmutableArray<HoldRow>? Holds,
        SagaWaitReason? AwaitedNews,
        int Attempts,
        bool InDoubt,
        Dictionary<string, int>? NewKeys,
        DateTimeOffset CallSince,
        SagaError? Cause,
        SagaError? LastError,
        string? Driver,
        int TakeOvers,
        DateTimeOffset? RetryAt,
        DateTimeOffset StartedAt,
        DateTimeOffset UpdatedAt,
        long Version,
        string? Trace,
        Metadata? Metadata,
        DateTimeOffset? DueAt,
        JobRow Job,
        ImmutableArray<string> Tags,
        ImmutableArray<SagaHistoryEntry> History);

    private sealed record JobRow(
        long Revision,
        JobProgress? Progress,
        KeyRow? Key,
        PlaceRow? Place,
        bool IsQueued,
        SagaError? Cancellation,
        ImmutableArray<JobAttempt>? FailedAttempts,
        string? StackTrace,
        DateTimeOffset? NextAttemptAt,
        string? FirstInput);

    private sealed record HoldRow(LockClaim Claim, bool IsOver);

    private sealed record PlaceRow(DateTimeOffset At, string? Lock, bool HasChangedLane);

    private sealed record KeyRow(DateTimeOffset EnqueuedAt, bool HasBegun, NextRow? Next);

    private sealed record NextRow(
        JsonText Input,
        string InputHash,
        long Nonce,
        DateTimeOffset EnqueuedAt,
        DateTimeOffset DueAt,
        long Version,
        Metadata? Metadata,
        ImmutableArray<string> Tags);
}

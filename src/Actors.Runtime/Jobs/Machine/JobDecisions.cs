global using JobDecision = Actors.Records.Decision<Actors.Jobs.JobState, Actors.Jobs.JobResult>;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Actors.Records;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>All that one decision about a job starts from.</summary>
/// <param name="Record">The job's record.</param>
/// <param name="Now">The current time.</param>
/// <param name="Policy">The silo's options.</param>
/// <param name="Settings">The settings of the job's class; null if this build lacks it.</param>
internal readonly record struct JobImage(RecordImage<JobState> Record, Moment Now, JobPolicy Policy, JobSettings? Settings)
{
    /// <summary>The job; null if it does not exist.</summary>
    public JobState? Job => Record.State;

    /// <summary>Whether a claim is this silo's, and no restore has come since.</summary>
    public bool IsOwn([NotNullWhen(true)] JobClaim? claim) => claim?.Silo == Policy.Silo && !Record.IsVoid(claim.Version);

    /// <summary>Returns the other silo that has claimed the job, unless it has ended; or null. Silence decides nothing.</summary>
    public string? FindOwner(Func<string, bool> hasEnded)
    {
        if (Job?.Claim is not { } claim || claim.Silo == Policy.Silo) return null;
        return hasEnded(claim.Silo) ? null : claim.Silo;
    }

    /// <summary>Returns what has become of a claim for which <see cref="FindOwner"/> has found no silo.</summary>
    /// <param name="hasRun">Whether this silo works on the job.</param>
    public ClaimFate FateOfClaim(bool hasRun)
    {
        if (Job?.Claim is not { } claim) return ClaimFate.Dropped;
        if (claim.Silo != Policy.Silo) return ClaimFate.Crashed;
        return hasRun ? ClaimFate.Running : ClaimFate.Dropped;
    }

    /// <summary>Returns when a job that has ended is deleted. Its class decides that, as long as a silo has it.</summary>
    public DateTimeOffset ExpiryOf(JobState job) => job.ChangedAt + (Settings?.Retention ?? job.Retention ?? JobRules.Retention);

    /// <summary>Returns the job with the version of this decision.</summary>
    public JobState NewVersion(JobState job) => job with { Version = Record.VersionAfter(), UpdatedAt = Now.Utc };
}

/// <summary>What the decisions of one silo share.</summary>
/// <param name="Silo">The silo, as a claim names it.</param>
/// <param name="Lease">How long after a claim a sweeper checks it.</param>
/// <param name="CrashesMax">After how many crashes a job fails.</param>
/// <param name="BuildPeriod">How long a job waits before another build may try it.</param>
internal sealed record JobPolicy(string Silo, TimeSpan Lease, int CrashesMax, TimeSpan BuildPeriod);

/// <summary>The reply of a decision.</summary>
/// <param name="Job">The job after it; null if there is none.</param>
internal sealed record JobResult(JobState? Job)
{
    public Refusal? Refusal { get; init; }

    public bool HasWritten { get; init; }

    /// <summary>For a write, the job before it.</summary>
    public JobState? Before { get; init; }

    /// <summary>The run of a key as it has stopped, if the same write has begun the next one. Otherwise null.</summary>
    public JobState? FormerRun { get; init; }

    /// <summary>Whether the write has put a new job or run into the row.</summary>
    public bool HasStarted { get; init; }

    /// <inheritdoc cref="JobReply.IsCreated"/>
    public bool IsCreated { get; init; }

    /// <inheritdoc cref="JobReply.HasOtherContext"/>
    public bool HasOtherContext { get; init; }

    /// <summary>The silo that has claimed the job, if the decision is left to it. Otherwise null.</summary>
    public SiloAddress? Owner { get; init; }
}

/// <summary>Makes the decisions of all machines. Every write passes here, and gets its due time and its revision.</summary>
internal static class JobDecisions
{
    /// <summary>When a sweeper repeats a release that has failed.</summary>
    private static readonly TimeSpan ReleaseRetry = TimeSpan.FromSeconds(5);

    /// <summary>How often a sweeper asks whether a job in the queue may keep its lock. No silo pulls it during a pause.</summary>
    private static readonly TimeSpan HoldCheck = TimeSpan.FromSeconds(10);

    /// <summary>When a sweeper comes back to a job whose lock may have lost its notice, or whose retention another silo may know.</summary>
    private static readonly TimeSpan Seldom = TimeSpan.FromDays(1);

    public static JobDecision Keep(JobImage at) => Decide.Keep<JobState, JobResult>(new JobResult(at.Job));

    public static JobDecision Refuse(JobImage at, Refusal refusal)
        => Decide.Keep<JobState, JobResult>(new JobResult(at.Job) { Refusal = refusal });

    /// <summary>Writes a job. If the run that follows it has its turn, the same write begins that one.</summary>
    public static JobDecision Write(JobImage at, JobState job, ImmutableArray<RecordEvent> events = default)
    {
        if (events.IsDefault) events = [];
        if (KeyRuns.FindNext(job, at.Now.Utc) is not { } next) return Complete(at, job, events, formerRun: null);

        var begun = KeyRuns.Make(at, job, next);
        var decision = Complete(at, begun, events.Add(JobEvents.Of(JobEvents.Started, begun)), formerRun: job);
        return decision with { Reply = decision.Reply with { HasStarted = true } };
    }

    /// <summary>Ends a job, or lets it wait for an operator.</summary>
    public static JobDecision Stop(JobImage at, JobState job, JobStatus outcome, JobError? error)
    {
        var stopped = Stopped(at, job, outcome, error);
        return Write(at, stopped, [JobEvents.OfStop(stopped)]);
    }

    /// <inheritdoc cref="Stop"/>
    public static JobState Stopped(JobImage at, JobState job, JobStatus outcome, JobError? error) => job.WithoutHold() with
    {
        Outcome = outcome,
        Retention = outcome == JobStatus.Failed || at.Settings?.Retention == JobRules.Retention ? null : at.Settings?.Retention,
        Error = error,
        Claim = null,
        NextAttemptAt = null,
        AwaitsBuild = false,
        Key = job.Key is { HasBegun: false } key ? key with { HasBegun = true } : job.Key,
        Version = at.Record.VersionAfter(),
        UpdatedAt = at.Now.Utc,
    };

    private static JobDecision Complete(JobImage at, JobState job, ImmutableArray<RecordEvent> events, JobState? formerRun)
    {
        var before = at.Job;
        if (before is null || Shown(before) != Shown(job))
        {
            job = job with { Revision = at.Record.VersionAfter(), StatusSince = StatusSince(before, job, at.Now) };
        }

        var result = new JobResult(job) { HasWritten = true, Before = before, FormerRun = formerRun };
        return Decide.Write(job, result, events, DueOf(at, job));
    }

    private static DateTimeOffset? StatusSince(JobState? before, JobState job, Moment now)
    {
        if (before is null || job.IsFinal) return null;
        return before.Status == job.Status ? before.StatusSince : now.Latest;
    }

    private static (JobStatus, long, int, JobError?, DateTimeOffset?, JobProgress?, DateTimeOffset?) Shown(JobState job)
        => (job.Status, job.Version, job.Attempts, job.Error, job.NextAttemptAt, job.Progress, job.Key?.Next?.DueAt);

    /// <summary>A job that only waits in the queue has no due time, so it costs nothing.</summary>
    private static DueChange DueOf(JobImage at, JobState job)
    {
        var now = at.Now.Utc;
        if (job.Claim is not null) return job.Claim == at.Job?.Claim ? DueChange.Keep : DueChange.In(at.Policy.Lease);
        if (job.Releases is not null) return DueChange.In(ReleaseRetry);
        if (job.IsInLine) return DueChange.In(Seldom);
        if (job.Hold is not null) return DueChange.In(job.PlaceAt > now ? job.PlaceAt - now + HoldCheck : HoldCheck);
        if (job.IsFinal) return DueChange.In(at.Settings is null && job.Retention is null ? Seldom : at.ExpiryOf(job) - now);
        if (job is { Outcome: JobStatus.Failed, Key.Next: { } next }) return DueChange.In(next.DueAt - now);
        return DueChange.Never;
    }
}

using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Actors.Attempts;
using Actors.Erasure;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Jobs.JobDecisions;

namespace Actors.Jobs;

/// <summary>Decides how a job is enqueued, claimed, rescued and deleted. The README has the rules.</summary>
internal static class JobMachine
{
    /// <summary>The columns have microseconds, so a scan can find a job a moment before its time.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromMilliseconds(1);

    /// <summary>Creates a job, or finds the one that was enqueued before.</summary>
    /// <param name="at">The record.</param>
    /// <param name="enqueued">The job.</param>
    /// <param name="claims">Whether this silo has room to run it, so that the same write claims it if it is due.</param>
    public static JobDecision Enqueue(JobImage at, NewJob enqueued, bool claims)
    {
        if (at.Job is not { } first) return Create(at, enqueued, key: null, claims);
        if (first.IsPurged) return Refuse(at, ClearingMachine.RefusePurged("job"));

        if (first.InputHash != (enqueued.SentHash ?? WorkInputs.HashOf(enqueued.Input.Text)))
        {
            const string Detail = "A job with this id was enqueued with different input. Use the same input or a new id.";
            return Refuse(at, new Refusal(ActorsErrorCode.SagaInputDiffers, Detail));
        }

        // The caller has also created the job if an earlier attempt of its call did, whose reply was lost.
        var found = new JobResult(first)
        {
            IsCreated = (first.CallerNonce ?? first.Nonce) == (enqueued.CallerNonce ?? enqueued.Nonce),
            HasOtherContext = !first.Context.Equals(enqueued.Context),
        };
        return Decide.Keep<JobState, JobResult>(found);
    }

    /// <summary>Writes the first state of a row.</summary>
    public static JobDecision Create(JobImage at, NewJob enqueued, KeyState? key, bool claims)
    {
        if (at.Record.IsTaken) return Refuse(at, JobErrors.IdOfSaga);

        var job = NewState(at, enqueued, startedAt: at.Now.Utc) with { Key = key };
        ImmutableArray<RecordEvent> events = [JobEvents.Of(JobEvents.Started, job)];

        var isDue = job.NextAttemptAt is null;
        if (isDue && claims)
        {
            job = WithClaim(at, job);
        }
        else if (isDue && enqueued.Wait is { } wait)
        {
            job = job with { Error = wait, AwaitsBuild = wait.Code == SagaErrorCodes.DefinitionMissing };
            if (job.AwaitsBuild) events = events.Add(JobEvents.Of(JobEvents.Waiting, job));
        }

        var decision = Write(at, job, events);
        return decision with { Reply = decision.Reply with { IsCreated = true, HasStarted = true } };
    }

    /// <summary>Returns a job or a run that is in the queue, and has nothing of an earlier one.</summary>
    public static JobState NewState(JobImage at, NewJob enqueued, DateTimeOffset startedAt) => new()
    {
        Input = enqueued.Input,
        SentHash = enqueued.SentHash,
        Nonce = enqueued.Nonce,
        CallerNonce = enqueued.CallerNonce,
        Metadata = enqueued.Metadata,
        Tags = enqueued.Tags,
        Lane = enqueued.Lane,
        StartedAt = startedAt,
        DueAt = enqueued.DueAt,
        NextAttemptAt = enqueued.DueAt > at.Now.Latest ? enqueued.DueAt : null,
        Version = at.Record.VersionAfter(),
    };

    /// <summary>Whether a job is in the queue, and its time has come.</summary>
    public static bool IsReady([NotNullWhen(true)] JobState? job, Moment now)
        => job is { IsQueued: true } && job.PlaceAt <= now.Latest + Precision;

    /// <summary>Claims a job for this silo. The result has this silo's claim if it may run the job.</summary>
    public static JobDecision Claim(JobImage at, ClaimRequest request)
    {
        var job = at.Job;
        if (!IsReady(job, at.Now)) return Keep(at);
        if (job.Cancellation is not null) return OperatorMachine.EndCancelled(at, job);
        if (HasOutlivedReceipts(at, job)) return Stop(at, job, JobStatus.Failed, JobErrors.ReceiptsExpired);

        // The silo has found the lock and the seat for the job as it has read it.
        if (job.Revision != request.Revision) return Keep(at);
        if (request.Obstacle is { } obstacle) return AttemptMachine.Decide(at, job, obstacle, jitter: 0);

        if (job.Hold?.Lock != request.Lock) job = job.WithoutHold();
        if (job.Hold is not null || request.Lock is not { } name) return Write(at, WithClaim(at, job));

        // The queue has found room in the job's lane. If a deployment has changed the key, the job must go to its own lane first.
        if (job.Lane != name && !job.HasChangedLane) return Write(at, job with { Lane = name, HasChangedLane = true });
        return Write(at, WithClaim(at, job) with { Hold = HoldMachine.NewHold(at, job, name, request.Key) });
    }

    /// <summary>Does what is due. That is also the write that gives a row of an earlier release its current form.</summary>
    /// <param name="at">The record.</param>
    /// <param name="fate">What has become of the job's claim, if it has one.</param>
    /// <param name="mayBePulled">Whether some silo may pull the job, so that it should keep a lock.</param>
    public static JobDecision Wake(JobImage at, ClaimFate fate, bool mayBePulled)
    {
        if (at.Job is not { } job) return Keep(at);
        if (job.Claim is not null) return fate == ClaimFate.Running ? Renew(at, job) : Rescue(at, job, fate);

        if (job is { IsFinal: true, Releases: null }) return Expire(at, job);

        // A job that is due in the line of its lock asks that lock again.
        return Write(at, mayBePulled ? job with { IsInLine = false } : job.WithoutHold());
    }

    /// <summary>Writes a job as it is. A sweeper then checks its claim, whose silo may have been of an earlier release.</summary>
    public static JobDecision Rewrite(JobImage at) => at.Job switch
    {
        null => Keep(at),
        { Claim: null } job => Write(at, job),
        { } job => Write(at, job) with { Due = DueChange.In(TimeSpan.Zero) },
    };

    /// <summary>Empties a job that has ended. It builds a new state, so that a member that is added later is not copied.</summary>
    public static Decision<JobState, Clearing> Clear(RecordImage<JobState> record, bool skipsPurged)
    {
        if (record.State is not { } job || (skipsPurged && job.IsPurged)) return Decide.Keep<JobState, Clearing>(new Clearing());
        if (!job.IsFinal || job.Releases is not null) return Decide.Keep<JobState, Clearing>(new Clearing { IsUnfinished = true });

        var version = record.VersionAfter();
        var empty = new JobState
        {
            Input = new JsonText("{}"),
            Nonce = job.Nonce,
            Tags = [ClearingMachine.PurgedTag],
            StartedAt = job.StartedAt,
            Outcome = job.Outcome,
            Retention = job.Retention,
            IsPurged = true,
            Version = version,
            UpdatedAt = job.UpdatedAt,
            Revision = version,
        };
        return Decide.Write(empty, new Clearing { Version = version, Existed = true });
    }

    private static JobState WithClaim(JobImage at, JobState job)
    {
        var showsWait = job.Error?.Code is SagaErrorCodes.HeldBack or SagaErrorCodes.DefinitionMissing or JobRules.PostponedCode;
        return job with
        {
            Claim = new JobClaim(at.Policy.Silo, at.Record.VersionAfter(), at.Now.Utc) { BeginsRun = job.Key is { HasBegun: false } },
            Key = job.Key is { HasBegun: false } key ? key with { HasBegun = true } : job.Key,
            Error = showsWait ? null : job.Error,
            NextAttemptAt = job.Attempts > 0 ? job.NextAttemptAt : null,
        };
    }

    /// <summary>A job from a backup may have begun at its due time, in the time that the restore has lost.</summary>
    private static bool HasOutlivedReceipts(JobImage at, JobState job)
    {
        var since = job.FirstAttemptAt;
        if (since is null && at.Record.IsVoid(job.Revision)) since = job.PlaceAt;
        return at.Now.Utc - since > JobRules.AttemptsSpan;
    }

    /// <summary>A sweeper's call reaches a silo with the job's class if there is one, so no other silo knows more.</summary>
    private static JobDecision Expire(JobImage at, JobState job)
    {
        var left = at.ExpiryOf(job) - at.Now.Utc;
        if (left > TimeSpan.Zero) return Write(at, job) with { Due = DueChange.In(left) };
        return Decide.Remove<JobState, JobResult>(new JobResult(Job: null) { HasWritten = true, Before = job });
    }

    private static JobDecision Renew(JobImage at, JobState job) => Write(at, job) with { Due = DueChange.In(at.Policy.Lease) };

    /// <summary>Returns a job to its place, because no silo runs it. It keeps its lock.</summary>
    private static JobDecision Rescue(JobImage at, JobState job, ClaimFate fate)
    {
        // A claim from a backup says nothing about how its silo has ended.
        var isCrash = fate == ClaimFate.Crashed && !at.Record.IsVoid(job.Claim!.Version);
        job = AttemptMachine.AfterAttempt(job) with { Crashes = isCrash ? job.Crashes + 1 : job.Crashes };

        if (job.Cancellation is not null) return OperatorMachine.EndCancelled(at, job);
        if (job.Crashes >= at.Policy.CrashesMax) return Stop(at, job, JobStatus.Failed, JobErrors.Poison(job.Crashes));
        return Write(at, job);
    }
}

/// <summary>What a silo has found out about a job before it claims it.</summary>
/// <param name="Key">The job's row.</param>
/// <param name="Revision">The revision that it has read.</param>
internal sealed record ClaimRequest(RecordKey Key, long Revision)
{
    /// <summary>The lock that the job needs, or null.</summary>
    public string? Lock { get; init; }

    /// <summary>Why the job cannot run here and now, or null.</summary>
    public AttemptOutcome? Obstacle { get; init; }
}

/// <summary>What has become of a claim.</summary>
internal enum ClaimFate
{
    /// <summary>The job has none, or its silo has given it up.</summary>
    Dropped = 0,

    /// <summary>This silo has it, and works on the job.</summary>
    Running,

    /// <summary>The membership table says that its silo has ended.</summary>
    Crashed,
}

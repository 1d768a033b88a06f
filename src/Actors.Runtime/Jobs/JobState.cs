using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>What only the saga of a job stores.</summary>
internal sealed record JobState
{
    /// <summary>The row's version at the last change that observers see. A saga's own version stays during retries and waits.</summary>
    public long Revision { get; init; }

    /// <summary>What the job has last reported, or null.</summary>
    public JobProgress? Progress { get; init; }

    /// <summary>The runs of a job with a key; null for other jobs.</summary>
    public KeyState? Key { get; init; }

    /// <summary>Where the job waits; null if it is not in the queue.</summary>
    public QueuePlace? Place { get; init; }

    /// <summary>Whether a silo of 0.6.0 keeps the job in memory while it waits for a slot or a permit. This build only clears it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsQueued { get; init; }

    /// <summary>The cancellation that has arrived during an attempt, or null. The job makes no further attempt.</summary>
    public SagaError? Cancellation { get; init; }

    /// <summary>The last attempts that have failed, the oldest first; null if there are none, or the job has succeeded.</summary>
    public ImmutableArray<JobAttempt>? FailedAttempts { get; init; }

    /// <summary>What the last of those attempts has thrown, or null.</summary>
    public string? StackTrace { get; init; }

    /// <summary>When the attempt after the last failed one was or is due, or null. It is only shown.</summary>
    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>The hash of the input that the job had before an operator first changed it; null if none has.</summary>
    public string? FirstInput { get; init; }
}

/// <summary>The place of a job in the queue of its class.</summary>
/// <param name="At">From when the job may run, by the database's clock. Earlier jobs go first.</param>
internal sealed record QueuePlace(DateTimeOffset At)
{
    /// <summary>Whether the class may have a Hold, so that the job is also in the lane of its <see cref="Lock"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInLane { get; init; }

    /// <summary>The lock that must have room for the job; null if it needs none, has claimed it, or was stored without its class.</summary>
    public string? Lock { get; init; }

    /// <summary>Whether the job has moved to another lane. A pull moves it only once, because a key can differ each time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasChangedLane { get; init; }
}

/// <summary>Reads and changes the state of a job, for the decisions that all sagas share.</summary>
internal static class JobStates
{
    public static JobStatus StatusOf(SagaState job) => job.Status switch
    {
        SagaStatus.Completed => JobStatus.Succeeded,
        SagaStatus.Compensated or SagaStatus.Terminated => JobStatus.Cancelled,
        SagaStatus.Stuck => JobStatus.Failed,
        SagaStatus.Paused or SagaStatus.Waiting => JobStatus.Scheduled,
        _ when job.Job?.Key is { HasBegun: false } && !job.Phase().HasDriver() => JobStatus.Scheduled,
        _ when job.Attempts > 0 => JobStatus.Retrying,
        _ when job.Phase().HasDriver() && !IsHeldBack(job) => JobStatus.Running,
        _ => JobStatus.Scheduled,
    };

    /// <summary>The tags by which a job is listed, counted and pulled; none for another saga.</summary>
    public static IEnumerable<string> TagsOf(SagaState saga)
    {
        if (saga.Job is not { } job) return [];
        return [JobIndex.Tag, JobIndex.TagOf(StatusOf(saga)), .. QueueEntries.Of(saga.Definition, job.Place)];
    }

    /// <summary>Whether the time of a job in the queue has come; null if it is not in the queue.</summary>
    public static bool? IsDue(SagaState saga, DateTimeOffset now) => saga.Job?.Place is { } place ? place.At <= now : null;

    /// <summary>Whether it is a job that waits in the queue or in the line of its lock, and owes nobody a call.</summary>
    public static bool IsWaiting(SagaState? saga)
    {
        if (saga?.Job is not { } job || SagaDuties.Any(saga)) return false;
        return job.Place is not null || saga.AwaitsNotice();
    }

    /// <summary>Whether it is a job whose time has come, and that waits in the queue until its lock has room.</summary>
    public static bool WaitsInLane(SagaState saga, DateTimeOffset? now)
    {
        if (saga.Job?.Place is not { Lock: not null } || !saga.Phase().IsActive()) return false;
        return saga.RetryAt is null || saga.RetryAt <= now;
    }

    /// <summary>Returns the error that users see of a job that has not been cancelled.</summary>
    public static SagaError? ErrorOf(SagaState job, DateTimeOffset? now)
    {
        if (job.LastError is null && WaitsInLane(job, now))
        {
            var reason = $"It waits for its turn, which needs room in the lock '{job.Job!.Place!.Lock}' and in its other limits.";
            return new SagaError(job.Step, SagaErrorCodes.HeldBack, reason);
        }

        if (job.Job!.Cancellation is not { } cancellation) return job.LastError;
        var outcome = job.Status switch
        {
            SagaStatus.Completed => "The job was cancelled while it ran, and has still succeeded.",
            SagaStatus.Running => "The job's cancellation token is signalled. It is cancelled when its method stops.",
            _ => null,
        };
        return outcome is null ? job.LastError : cancellation with { Detail = outcome };
    }

    /// <summary>Raises the revision of a job if a write changes what its observers see.</summary>
    public static SagaState NoteRevision(RecordImage<SagaState> image, SagaState next)
    {
        if (next.Job is not { } job) return next;
        if (image.State is { Job: not null } before && Shown(before) == Shown(next)) return next;
        return next with { Job = job with { Revision = image.VersionAfter() } };
    }

    /// <summary>Whether the job has failed or waits, so that a retry can ask for its next attempt now.</summary>
    public static bool CanRunNow(SagaState saga)
    {
        if (saga.Job is null) return false;
        if (saga.Job.Place is not null) return true;
        return saga.Phase().IsHalted() || (saga.Phase().IsAsleep() && !saga.AwaitsNotice());
    }

    private static bool IsHeldBack(SagaState job)
    {
        if (job.Job!.IsQueued) return true;
        return SagaHolds.Live(job).Any(hold => hold.Token is null);
    }

    private static (JobStatus, long, int, SagaError?, DateTimeOffset?, JobProgress?, DateTimeOffset?) Shown(SagaState job)
        => (StatusOf(job), job.Version, job.Attempts, job.LastError, job.RetryAt, job.Job!.Progress, job.Job.Key?.Next?.DueAt);
}

using Actors.Attempts;
using Actors.Leases;
using Actors.Storage;
using static Actors.Jobs.JobDecisions;

namespace Actors.Jobs;

/// <summary>Decides what the lock of a job's Hold does to the job. ../../Locks/Claims.md has the lock's side.</summary>
internal static class HoldMachine
{
    /// <summary>Makes a request for a lock. Its id never repeats, because the row's version never does.</summary>
    public static LockClaim NewHold(JobImage at, JobState job, string name, RecordKey key)
    {
        var id = AttemptKeys.Hash($"{key}/{job.Nonce}/{at.Record.VersionAfter()}/{at.Policy.Silo}");
        var permits = at.Settings!.HoldPermits;
        return new LockClaim(name, id, key.Kind, key.Key, at.Now.Utc, permits == 1 ? null : permits);
    }

    /// <summary>Returns a job that waits in the line of its lock to the queue, because the lock has news for it.</summary>
    /// <param name="at">The record.</param>
    /// <param name="holdId">The id of the request that the lock names.</param>
    /// <param name="mayBePulled">Whether some silo may pull the job. Otherwise it would keep others from the lock.</param>
    public static JobDecision Notify(JobImage at, string holdId, bool mayBePulled)
    {
        if (at.Job is not { IsInLine: true } job || job.Hold!.Id != holdId) return Keep(at);
        return Write(at, mayBePulled ? job with { IsInLine = false } : job.WithoutHold());
    }

    /// <summary>Gives up a lock that an operator breaks. A job that runs has failed, because others can now run beside it.</summary>
    public static JobDecision Lose(JobImage at, string holdId)
    {
        if (at.Job is not { Hold: { } hold } job || hold.Id != holdId) return Keep(at);
        if (job.Claim is null) return Write(at, job.WithoutHold());
        return Stop(at, AttemptMachine.AfterAttempt(job), JobStatus.Failed, JobErrors.LockBroken(hold.Lock));
    }

    /// <summary>Forgets the requests whose locks have confirmed their withdrawal.</summary>
    public static JobDecision NoteReleased(JobImage at, IReadOnlyList<LockClaim> released)
    {
        if (at.Job is not { Releases: { } owed } job) return Keep(at);

        var left = owed.RemoveAll(hold => released.Any(done => done.Id == hold.Id));
        return left.Length == owed.Length ? Keep(at) : Write(at, job with { Releases = left.IsEmpty ? null : left });
    }
}

using Actors.Records;

namespace Actors.Jobs;

/// <summary>
/// Says who has a claim, and leaves the decisions about a claimed job to that silo. Use it only on the <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobOwners(JobSilos silos, JobRunner runner)
{
    /// <summary>Applies a caller's decision, unless another silo that lives has claimed the job. The result then names that silo.</summary>
    internal async Task<JobResult> DecideAsync(
        JobCell cell, Func<JobImage, JobDecision> decide, RequestIdentity<JobResult>? request = null)
    {
        var result = await cell.AnswerAsync(DecideUnlessClaimed, request);
        var isOrphaned = result.Owner is { } silo && await silos.ConfirmEndAsync(silo);
        return isOrphaned ? await cell.AnswerAsync(DecideUnlessClaimed, request) : result;

        JobDecision DecideUnlessClaimed(JobImage at)
            => FindOther(at) is { } owner ? Decide.Keep<JobState, JobResult>(new JobResult(at.Job) { Owner = owner }) : decide(at);
    }

    /// <summary>Returns the other silo that has claimed a job, unless it has ended; or null. Silence decides nothing.</summary>
    internal SiloAddress? FindOther(JobImage at)
    {
        if (at.Job?.Claim is not { } claim || claim.Silo == at.Policy.Silo) return null;
        var silo = SiloAddress.FromParsableString(claim.Silo);
        return silos.HasEnded(silo) ? null : silo;
    }

    /// <summary>Returns what has become of a claim for which <see cref="FindOther"/> has found no silo.</summary>
    internal ClaimFate FateOf(JobCell cell, JobImage at)
    {
        if (at.Job?.Claim is not { } claim) return ClaimFate.Dropped;
        if (claim.Silo != at.Policy.Silo) return ClaimFate.Crashed;
        return runner.Find(cell.Key) is null ? ClaimFate.Dropped : ClaimFate.Running;
    }
}

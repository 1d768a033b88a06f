using Actors.Records;

namespace Actors.Jobs;

/// <summary>Leaves the decisions about a claimed job to the silo that has the claim. Use it only on the <see cref="JobLoop"/>.</summary>
internal sealed class JobOwners(JobSilos silos)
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

    private SiloAddress? FindOther(JobImage at) => at.FindOwner(HasEnded) is { } owner ? SiloAddress.FromParsableString(owner) : null;

    private bool HasEnded(string silo) => silos.HasEnded(SiloAddress.FromParsableString(silo));
}

using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Explains the wait of a job whose class is paused. A pause writes no job, so their rows do not say it.</summary>
internal static class PausedJobs
{
    private const string Reason = "Its class is paused. It runs when an operator resumes the class.";

    /// <summary>Adds the pauses to a list of sagas and jobs.</summary>
    internal static async Task<ImmutableArray<SagaDescription>> ExplainAllAsync(ImmutableArray<SagaDescription> sagas, JobPauses pauses)
    {
        var names = sagas.Where(Waits).Select(job => job.Definition).Distinct().ToList();
        var modes = await Task.WhenAll(names.Select(pauses.ReadAsync));
        var paused = names.Where((_, index) => modes[index] == ClassMode.Paused).ToHashSet();
        return paused.Count == 0 ? sagas : [.. sagas.Select(saga => paused.Contains(saga.Definition) ? Explain(saga) : saga)];
    }

    /// <summary>Adds the pause to the description of a job. The code of a failed attempt stays, because lists filter by it.</summary>
    internal static SagaDescription Explain(SagaDescription job)
    {
        if (!Waits(job)) return job;

        var isOnlyHeldBack = job.Error is null or { Code: SagaErrorCodes.HeldBack };
        if (isOnlyHeldBack) return job with { Error = new SagaError(job.Step, SagaErrorCodes.HeldBack, Reason) };
        return job with { Error = job.Error! with { Detail = $"{Reason} Before that: {job.Error.Detail}" } };
    }

    private static bool Waits(SagaDescription job) => job.JobStatus is JobStatus.Scheduled or JobStatus.Retrying;
}

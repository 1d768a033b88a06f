using Actors.Attempts;

namespace Actors.Jobs;

/// <summary>
/// Starts the jobs that may be the cause of crashes one at a time, so that further crashes count against their cause. Use it only on the
/// <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobSuspects(JobClasses classes, SuspectSeat lastChance, TimeProvider time)
{
    /// <summary>One crash is ordinary, and must not make long jobs wait for each other.</summary>
    private const int CrashesMin = 2;

    /// <summary>A job of hours must not hold the others back after two unrelated crashes. Later, it must not be restarted again.</summary>
    private static readonly TimeSpan TimeAlone = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<JobClass, SuspectSeat> _seats = classes.All.ToDictionary(job => job, _ => new SuspectSeat(time));

    internal static bool IsSuspect(JobState job, JobPolicy policy) => job.Crashes >= Math.Min(CrashesMin, policy.CrashesMax - 1);

    /// <summary>Returns why a suspect without a seat leaves its place and its lock to the jobs behind it.</summary>
    internal static AttemptOutcome SetAside(JobState job)
        => new AttemptOutcome.HeldBack($"It has run in {job.Crashes} processes that crashed. Each silo starts one such job at a time.")
        {
            Pause = AskAgainAfter,
        };

    /// <summary>
    /// Returns the seat of a suspect, which disposing frees; null if another has it. Before its last crash, a job runs apart from all
    /// jobs and steps that are as far, and the cause is among those.
    /// </summary>
    internal Task<IDisposable?> TryTakeSeatAsync(JobClass job, JobState state, JobPolicy policy)
    {
        if (state.Crashes >= policy.CrashesMax - 1) return lastChance.TryTakeAsync(Timeout.InfiniteTimeSpan);
        return _seats[job].TryTakeAsync(state.Crashes == CrashesMin ? TimeAlone : Timeout.InfiniteTimeSpan);
    }
}

using System.Collections.Immutable;
using Actors.Commands;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>The plan of a job: one step that calls its class. Actors.Runtime/Jobs/README.md has the rules.</summary>
internal static class JobPlan
{
    internal const string RunStep = "run";

    /// <summary>Declares the job's lock. The saga never reaches it, and takes the lock because its one step needs it.</summary>
    internal const string HoldStep = "limit";

    /// <summary>Jobs have no versions, so every build must continue every job, whichever limits it has.</summary>
    internal const string Hash = "job";

    /// <summary>The code of a job that has thrown <see cref="JobFailedException"/>.</summary>
    internal const string FailedCode = "job-failed";

    /// <summary>The code of a job that has called <see cref="JobContext.TryAgainIn"/>.</summary>
    internal const string PostponedCode = "postponed";

    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);
    private static readonly TimeSpan DelayMin = TimeSpan.FromMilliseconds(1);

    /// <summary>A job is not repeated after nine tenths of <see cref="KeyLifetime"/>, so later attempts would never be made.</summary>
    private static readonly TimeSpan DelaysMax = TimeSpan.FromDays(80);

    /// <summary>How long a job is kept after its end, and its id with it, unless its class sets another time.</summary>
    internal static TimeSpan Retention { get; } = TimeSpan.FromDays(30);

    /// <summary>Schedules, sends and outboxes can repeat a start for almost this long, and only the job's row recognizes that.</summary>
    internal static TimeSpan RetentionMin { get; } = TimeSpan.FromDays(1);

    /// <summary>The longest delay between two attempts.</summary>
    internal static TimeSpan DelayMax { get; } = TimeSpan.FromDays(30);

    internal static TimeSpan KeyLifetime => DurableCommand.StepRetention;

    internal static SagaPlan Of(SagaPlan plan) => plan with
    {
        Hash = Hash,
        Retention = Retention,
        Steps = plan.Steps is [var run, var hold] ? [run with { Hold = HoldStep }, hold with { Do = null }] : plan.Steps,
    };

    /// <summary>Returns everything that is wrong with the job's settings.</summary>
    internal static ImmutableArray<string> Validate(SagaPlan plan)
    {
        var faults = plan.Steps.SelectMany(Validate).Select(fault => $"It {fault}");
        if (Names.ValidateType("job name", plan.Definition) is not { } name) return [.. faults];
        return [$"{name.Detail} Name it with [Job] on its input.", .. faults];
    }

    /// <summary>Returns what is wrong with a list of delays, or null.</summary>
    internal static string? ValidateDelays(ImmutableArray<TimeSpan> delays)
    {
        if (delays.IsEmpty) return "Its Retry has no delays. For a single attempt, use Retry(attempts: 1).";
        if (delays.Length >= SagaRules.AttemptsMax) return "Its Retry has too many delays. Use at most 9,999.";
        foreach (var delay in delays)
        {
            if (delay < DelayMin || delay > DelayMax) return $"Its Retry has a delay of {delay}. Use 1 ms to 30 days.";
        }

        var total = delays.Aggregate((sum, delay) => sum + delay);
        return total <= DelaysMax ? null : $"The delays of its Retry add up to {total}. Use at most 80 days, because receipts expire.";
    }

    /// <summary>A job's timeout can be longer than that of a step.</summary>
    private static IEnumerable<string> Validate(SagaPlanStep step)
    {
        var isInRange = step.Timeout >= SagaRules.TimeoutMin && step.Timeout <= TimeoutMax;
        if (!isInRange) yield return $"has a timeout of {step.Timeout}. Use 10 ms to 7 days.";
        foreach (var fault in SagaRules.Validate(step with { Timeout = SagaRules.DurationMax }, afterPivot: false)) yield return fault;
    }
}

using System.Collections.Immutable;
using Actors.Commands;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>The limits and the stored names that all jobs share.</summary>
internal static class JobRules
{
    /// <summary>The step that the events, the traces and the idempotency key of a job name.</summary>
    internal const string Step = "run";

    /// <summary>The code of a job that has thrown <see cref="JobFailedException"/>.</summary>
    internal const string FailedCode = "job-failed";

    /// <summary>The code of a job that has called <see cref="JobContext.TryAgainIn"/>.</summary>
    internal const string PostponedCode = "postponed";

    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(7);

    /// <summary>Later attempts would never be made, because of <see cref="AttemptsSpan"/>.</summary>
    private static readonly TimeSpan DelaysMax = TimeSpan.FromDays(80);

    /// <summary>How long a job is kept after its end, and its id with it, unless its class sets another time.</summary>
    internal static TimeSpan Retention { get; } = TimeSpan.FromDays(30);

    /// <summary>Schedules, sends and outboxes can repeat an enqueue for almost this long, and only the job's row recognizes that.</summary>
    internal static TimeSpan RetentionMin { get; } = TimeSpan.FromDays(1);

    /// <summary>The longest delay between two attempts.</summary>
    internal static TimeSpan DelayMax => SagaRules.DelayMax;

    /// <summary>For how long after its first attempt a job is repeated. A tenth of the life of its receipts is the margin.</summary>
    internal static TimeSpan AttemptsSpan => DurableCommand.StepRetention * 0.9;

    /// <summary>Returns the kind of the rows of a class. Events, receipts and rights name it.</summary>
    internal static string KindOf(string name) => SagaKeys.Kind(name);

    /// <summary>Returns the name of the jobs whose rows have a kind.</summary>
    internal static string NameOf(string kind) => kind[SagaKeys.KindPrefix.Length..];

    /// <summary>Returns everything that is wrong with a class.</summary>
    internal static IEnumerable<string> Validate(string name, JobSettings settings)
    {
        if (Names.ValidateType("job name", name) is { } wrong) yield return $"{wrong.Detail} Name it with [Job] on its input.";

        var isInRange = settings.Timeout >= SagaRules.TimeoutMin && settings.Timeout <= TimeoutMax;
        if (!isInRange) yield return $"It has a timeout of {settings.Timeout}. Use 10 ms to 7 days.";
        if (settings.Retry is null) yield break;
        foreach (var fault in SagaRules.Validate(settings.Retry)) yield return $"It has a retry with {fault}";
    }

    /// <summary>Returns what is wrong with a list of delays, or null.</summary>
    internal static string? ValidateDelays(ImmutableArray<TimeSpan> delays)
    {
        if (delays.IsEmpty) return "Its Retry has no delays. For a single attempt, use Retry(attempts: 1).";
        if (delays.Length >= SagaRules.AttemptsMax) return "Its Retry has too many delays. Use at most 9,999.";
        foreach (var delay in delays)
        {
            if (delay < SagaRules.DelayMin || delay > DelayMax) return $"Its Retry has a delay of {delay}. Use 1 ms to 30 days.";
        }

        var total = delays.Aggregate((sum, delay) => sum + delay);
        return total <= DelaysMax ? null : $"The delays of its Retry add up to {total}. Use at most 80 days, because receipts expire.";
    }

    internal static Refusal? ValidateReason(string? reason)
    {
        if (reason is not { Length: > SagaRules.ReasonLengthMax }) return null;
        var detail = $"The reason has {reason.Length} characters. Use at most {SagaRules.ReasonLengthMax}.";
        return new Refusal(ActorsErrorCode.InvalidRequest, detail);
    }
}

using Actors.Contracts;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>What a job's row does not say, because a change of its class writes no job.</summary>
/// <param name="IsPaused">Whether the class is paused.</param>
/// <param name="IsMissing">Whether no silo has the class.</param>
internal readonly record struct ClassFacts(bool IsPaused, bool IsMissing);

/// <summary>Describes stored jobs.</summary>
internal static class JobDescriptions
{
    internal const int InputStartLength = 120;

    private const string Paused = "Its class is paused. It runs when an operator resumes the class.";

    /// <param name="name">The job's name.</param>
    /// <param name="id">The key of its row.</param>
    /// <param name="job">The job.</param>
    /// <param name="facts">The state of its class.</param>
    /// <param name="now">The current time, if it is known. It tells whether the job still waits for its time.</param>
    internal static JobDescription Of(string name, string id, JobState job, ClassFacts facts, DateTimeOffset? now) => new()
    {
        Name = name,
        Id = Tenants.Current is null ? id : ScopedKeys.KeyOf(id),
        StoredId = id,
        Key = job.Key is null ? null : ScopedKeys.KeyOf(id),
        NextRunAt = job.Key?.Next?.DueAt,
        Status = job.Status,
        Input = RequestJson.WithoutList(job.Input.Text),
        Context = job.Context,
        Tags = job.Tags,
        EnqueuedAt = job.Key?.EnqueuedAt ?? job.StartedAt,
        DueAt = job.RunEarlyAt ?? job.FirstDueAt,
        PlannedAt = job.DueAt,
        UpdatedAt = job.ChangedAt,
        Attempts = job.IsFinal ? 0 : job.Attempts,
        NextAttemptAt = job.NextAttemptAt,
        Error = Explain(name, job, ErrorOf(job, now), facts),
        Progress = job.Progress,
        FailedAttempts = job.FailedAttempts ?? [],
        StackTrace = job.StackTrace,
        Cancellation = job.Cancellation,
        IsPurged = job.IsPurged,
        Version = job.Version,
        Revision = job.Revision,
    };

    /// <summary>Describes a job for a list, which leaves out what can be large or confidential.</summary>
    internal static JobDescription Summarize(RecordKey key, JobState job, ClassFacts facts)
    {
        var whole = Of(JobRules.NameOf(key.Kind), key.Key, job, facts, now: null);
        return whole with { Input = "", InputStart = StartOf(whole.Input), FailedAttempts = [], StackTrace = null };
    }

    /// <summary>Returns the error that a job's own row tells. Lists filter by its code.</summary>
    internal static JobError? ErrorOf(JobState job, DateTimeOffset? now = null)
    {
        if (job.Cancellation is not null && job.Outcome != JobStatus.Cancelled) return ExplainCancellation(job);
        if (job.Error is not null) return job.Error;

        var isDue = job.NextAttemptAt is null || job.NextAttemptAt <= now;
        if (job is not { IsQueued: true, Hold: null, Lane: { } lane } || !isDue) return null;
        return JobErrors.HeldBack($"It waits for its turn, which needs room in the lock '{lane}' and in its other limits.");
    }

    private static JobError? ExplainCancellation(JobState job) => job.Outcome switch
    {
        JobStatus.Succeeded => new(SagaErrorCodes.Cancelled, "The job was cancelled while it ran, and has still succeeded."),
        null => new(SagaErrorCodes.Cancelled, "The job's cancellation token is signalled. It is cancelled when its method stops."),
        _ => job.Error,
    };

    /// <summary>The code of a failed attempt stays in a pause, because lists filter by it.</summary>
    private static JobError? Explain(string name, JobState job, JobError? error, ClassFacts facts)
    {
        if (facts.IsMissing && job.Outcome is null) error = JobErrors.NoClass(name);
        if (facts.IsMissing && job.Outcome == JobStatus.Failed)
        {
            return error! with { Detail = $"{error.Detail} {JobErrors.NoClass(name).Detail}" };
        }

        if (!facts.IsPaused || job.Status is not (JobStatus.Scheduled or JobStatus.Retrying)) return error;
        if (error is null or { Code: SagaErrorCodes.HeldBack }) return JobErrors.HeldBack(Paused);
        return error with { Detail = $"{Paused} Before that: {error.Detail}" };
    }

    /// <summary>Hides the secrets first, because a text that is cut off is no JSON in which they could be found.</summary>
    private static string StartOf(string input)
    {
        var shown = SecretJson.Hide(input);
        if (shown.Length <= InputStartLength) return shown;

        var splitsCharacter = char.IsHighSurrogate(shown[InputStartLength - 1]);
        return $"{shown[..(splitsCharacter ? InputStartLength - 1 : InputStartLength)]}…";
    }
}

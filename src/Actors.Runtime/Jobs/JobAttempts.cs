using System.Collections.Immutable;
using System.Text;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Keeps the last failed attempts of a job in its row, and the stack trace of the very last one.</summary>
internal static class JobAttempts
{
    internal const int KeptMax = 5;
    internal const int TraceLengthMax = 6_000;

    private const int MessageLengthMax = 500;
    private const int CausesMax = 5;
    private const string Gap = "\n   ...\n";

    /// <summary>Adds an attempt that has failed. One that has only waited, or needs another build, does not count.</summary>
    public static SagaState Note(SagaState saga, FailedAttempt failed, DateTimeOffset now)
    {
        var (attempt, failure) = failed;
        if (saga.Job is not { } job || failure.Kind.IsPending()) return saga;

        var noted = new JobAttempt { Number = attempt.Number, At = now, Code = failure.Code, Detail = failure.Detail };
        ImmutableArray<JobAttempt> kept = [.. (job.FailedAttempts ?? []).TakeLast(KeptMax - 1), noted];
        var trace = failure.Exception is { } thrown ? TraceOf(thrown) : null;
        return saga with { Job = job with { FailedAttempts = kept, StackTrace = trace } };
    }

    /// <summary>Stores the time of the next attempt, which the saga lacks during a short delay and once that time has come.</summary>
    public static SagaState NoteNext(SagaState saga, DateTimeOffset at)
        => saga.Job is { } job ? saga with { Job = job with { NextAttemptAt = at } } : saga;

    /// <summary>A job that has succeeded is kept for long, and nobody needs its failures.</summary>
    public static SagaState Forget(SagaState saga)
    {
        if (saga.Job is not { FailedAttempts: not null } job) return saga;
        return saga with { Job = job with { FailedAttempts = null, StackTrace = null, NextAttemptAt = null } };
    }

    /// <summary>Returns when the next attempt of a job that is retried was or is due; null for any other saga.</summary>
    public static DateTimeOffset? NextOf(SagaState saga)
    {
        if (saga.Job is not { } job || JobStates.StatusOf(saga) != JobStatus.Retrying) return null;
        return job.NextAttemptAt;
    }

    /// <summary>Unlike <see cref="Exception.ToString"/>, it cuts the messages, so that a long one leaves room for the frames.</summary>
    private static string TraceOf(Exception thrown)
    {
        var text = new StringBuilder();
        var exception = thrown;
        for (var depth = 0; exception is not null && depth <= CausesMax; depth++, exception = exception.InnerException)
        {
            if (depth > 0) text.Append("\nCaused by ");
            text.Append(exception.GetType().FullName).Append(": ").Append(CutMiddle(exception.Message, MessageLengthMax));
            if (exception.StackTrace is { } frames) text.Append('\n').Append(WithoutCallers(frames));
        }

        return CutMiddle(text.ToString(), TraceLengthMax);
    }

    /// <summary>Leaves out the frames of Actors that have called the job. They are the same for every job.</summary>
    private static ReadOnlySpan<char> WithoutCallers(string frames)
    {
        var caller = frames.IndexOf(typeof(JobBuilder<>).FullName!, StringComparison.Ordinal);
        var lineBefore = caller < 0 ? -1 : frames.LastIndexOf('\n', caller);
        return lineBefore < 0 ? frames : frames.AsSpan(0, lineBefore);
    }

    /// <summary>The first frames tell what has failed, and the last ones which code of the application has called it.</summary>
    private static string CutMiddle(string? text, int lengthMax)
    {
        if (text is null || text.Length <= lengthMax) return text ?? "";

        var half = (lengthMax - Gap.Length) / 2;
        var head = text.AsSpan(0, char.IsHighSurrogate(text[half - 1]) ? half - 1 : half);
        var tail = text.AsSpan(text.Length - (char.IsLowSurrogate(text[^half]) ? half - 1 : half));
        return string.Concat(head, Gap, tail);
    }
}

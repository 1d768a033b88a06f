using System.Diagnostics.CodeAnalysis;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>What a job knows about itself during one attempt. A unit test of a job can create it.</summary>
public sealed class JobContext
{
    internal const int MessageLengthMax = 200;

    private JobPostponedException? _postponement;

    /// <summary>The job's id.</summary>
    public required string Id { get; init; }

    /// <summary>
    /// The same in every attempt of this job, and different for every other job. Pass it to the services that you call. If an operator
    /// retries the job with another input, that input has another key.
    /// </summary>
    public required string IdempotencyKey { get; init; }

    /// <summary>
    /// 1, and one more after each attempt that has failed. A job with 1 may have run before: an attempt that a crash has ended does not
    /// count, and an operator's retry begins with 1 again.
    /// </summary>
    public int Attempt { get; init; } = 1;

    /// <summary>When the job was due: its own time, that of its schedule's occurrence, or else when it was enqueued.</summary>
    public DateTimeOffset DueAt { get; init; }

    /// <summary>The context of the request that enqueued the job.</summary>
    public ActorsContext Context { get; init; } = ActorsContext.Empty;

    /// <summary>The attempt as that of a step. Receipts recognize an attempt by this instance.</summary>
    internal StepInvocation Invocation
    {
        get => field ??= new StepInvocation { IdempotencyKey = IdempotencyKey };
        init;
    }

    internal Action<JobProgress>? OnProgress { get; init; }

    /// <summary>
    /// Shows how far the job is to those who observe it. It returns at once. Call it as often as you like: the newest report is stored a
    /// few times a second.
    /// </summary>
    /// <param name="percent">0 to 100. Another number counts as the nearest of these, so that a miscount does not fail the job.</param>
    /// <param name="message">What the job is doing. It is cut after 200 characters.</param>
    public void ReportProgress(int percent, string? message = null)
        => OnProgress?.Invoke(new JobProgress(Math.Clamp(percent, 0, 100), message is null ? null : Cut(message)));

    /// <summary>
    /// Ends this attempt, and runs the job again after a delay. That uses no attempt, and the job gives up its slot and its Hold meanwhile.
    /// It throws <see cref="JobPostponedException"/>, and the job is postponed even if you catch that.
    /// </summary>
    /// <remarks>
    /// Inside <c>ExecuteOnceAsync</c>, it rolls the work back. A job fails if it has not ended 81 days after its first attempt, because
    /// its receipts expire.
    /// </remarks>
    /// <param name="delay">0 to 30 days.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is out of range.</exception>
    [DoesNotReturn]
    public void TryAgainIn(TimeSpan delay)
    {
        if (delay < TimeSpan.Zero || delay > JobRules.DelayMax)
        {
            throw new ArgumentOutOfRangeException(nameof(delay), $"The delay of TryAgainIn is {delay}. Use 0 s to 30 days.");
        }

        var postponement = new JobPostponedException(delay);
        Volatile.Write(ref _postponement, postponement);
        throw postponement;
    }

    /// <summary>Throws again if the job has caught the exception of <see cref="TryAgainIn"/>.</summary>
    internal void ThrowIfPostponed()
    {
        if (Volatile.Read(ref _postponement) is { } postponement) throw new JobPostponedException(postponement.Delay);
    }

    private static string Cut(string message)
    {
        if (message.Length <= MessageLengthMax) return message;
        var splitsPair = char.IsHighSurrogate(message[MessageLengthMax - 1]);
        return message[..(splitsPair ? MessageLengthMax - 1 : MessageLengthMax)];
    }
}

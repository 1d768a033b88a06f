using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Configures the limits and retries of a job class. A change also applies to the jobs that are already enqueued.</summary>
/// <typeparam name="TInput">The job's input.</typeparam>
public sealed class JobBuilder<TInput>
    where TInput : class
{
    private const int PermitsMax = 1_000;

    internal JobBuilder()
    {
    }

    internal JobSettings Settings { get; private set; } = new();

    /// <summary>Returns the name of a job's lock; null without a Hold.</summary>
    internal Func<SagaContext<TInput>, string>? HoldKey { get; private set; }

    /// <summary>
    /// Lets at most a number of jobs with the same key run at once, in the whole cluster. The others wait in order, which uses no attempt
    /// and no timeout. A job gives its place up while it waits 5 s or more for a retry, and when it has failed.
    /// </summary>
    /// <param name="key">Returns a lock's name, such as one for each tenant. Other jobs, sagas and processes can share it.</param>
    /// <param name="permits">How many can run at once. 1 to 1,000.</param>
    /// <exception cref="InvalidOperationException">The job already has such a limit.</exception>
    public JobBuilder<TInput> Hold(Func<SagaContext<TInput>, string> key, int permits = 1)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (HoldKey is not null) throw new InvalidOperationException("It calls Hold twice. Use one key.");
        if (permits is < 1 or > PermitsMax) throw new InvalidOperationException($"It has {permits} permits. Use 1 to {PermitsMax}.");

        HoldKey = key;
        Settings = Settings with { HoldPermits = permits };
        return this;
    }

    /// <summary>Sets how many of these jobs each silo runs at once. 1 to 10,000. Default: 20.</summary>
    /// <remarks>The silo's limit for all jobs, <c>Actors:Jobs:ConcurrencyMax</c>, never lowers a number that is set here.</remarks>
    /// <exception cref="InvalidOperationException">The number is out of range.</exception>
    public JobBuilder<TInput> ConcurrencyMax(int jobs)
    {
        if (StepLimits.ValidateConcurrency(jobs) is { } fault) throw new InvalidOperationException($"It {fault}");
        Settings = Settings with { DeclaredConcurrency = jobs };
        return this;
    }

    /// <summary>Limits how many attempts begin in a second, over the whole cluster. Waiting uses no attempt and no timeout.</summary>
    /// <inheritdoc cref="SagaStepBuilder{TInput}.RateLimit" path="/param"/>
    /// <exception cref="InvalidOperationException">The name or the number is invalid, or the job already has a limit.</exception>
    public JobBuilder<TInput> RateLimit(string name, int perSecond)
    {
        if (StepLimits.ValidateRate(name, perSecond, Settings.RateLimit) is { } fault) throw new InvalidOperationException($"It {fault}");
        Settings = Settings with { RateLimit = new StepRateLimit(name, perSecond) };
        return this;
    }

    /// <summary>Sets how long an attempt may take. Then its token is signalled. 10 ms to 7 days. Default: 1 h.</summary>
    /// <remarks>
    /// The job keeps its slot and its <see cref="Hold"/> until its method ends. If the method throws, the job is retried. If it returns,
    /// the job has failed, because nothing tells whether it has done all its work.
    /// </remarks>
    public JobBuilder<TInput> Timeout(TimeSpan timeout)
    {
        Settings = Settings with { Timeout = timeout };
        return this;
    }

    /// <summary>Sets how often a job is tried before it has failed. Default: 200 times in 8 to 16 hours.</summary>
    /// <param name="attempts">The number of attempts, including the first. 1 to 10,000.</param>
    /// <param name="delay">The delay after the first attempt. It doubles each time, up to 5 minutes or itself. Default: 1 s.</param>
    public JobBuilder<TInput> Retry(int attempts, TimeSpan? delay = null)
    {
        var first = delay ?? TimeSpan.FromSeconds(1);
        var longest = DefaultRetries.Outage.DelayMax;
        var retry = new SagaRetry { Attempts = attempts, Delay = first, DelayMax = first > longest ? first : longest };
        Settings = Settings with { Retry = retry };
        return this;
    }

    /// <summary>Sets the exact delay before each further attempt. The job has one attempt more than delays.</summary>
    /// <param name="delays">Each 1 ms to 30 days, and together at most 80 days.</param>
    /// <exception cref="InvalidOperationException">There is no delay, or one is out of range.</exception>
    public JobBuilder<TInput> Retry(params IEnumerable<TimeSpan> delays)
    {
        ArgumentNullException.ThrowIfNull(delays);
        ImmutableArray<TimeSpan> list = [.. delays.Take(SagaRules.AttemptsMax)];
        if (JobRules.ValidateDelays(list) is { } fault) throw new InvalidOperationException(fault);

        var retry = new SagaRetry { Attempts = list.Length + 1, Delay = list.Min(), DelayMax = list.Max(), Delays = list };
        Settings = Settings with { Retry = retry };
        return this;
    }

    /// <summary>
    /// Sets how long a job is kept after it has succeeded or was cancelled. After that, its id can run again. A failed job is kept until
    /// it is retried or cancelled, or its key runs again. 1 to 3,650 days. Default: 30 days.
    /// </summary>
    /// <remarks>A shorter time does not apply to the jobs that have already ended.</remarks>
    /// <exception cref="InvalidOperationException">The time is out of range.</exception>
    public JobBuilder<TInput> Retention(TimeSpan retention)
    {
        if (retention < JobRules.RetentionMin || retention > TimeSpan.FromDays(SagaRules.RetentionDaysMax))
        {
            throw new InvalidOperationException(
                $"It has a retention of {retention}. Use 1 to 3,650 days: only a job that is kept recognizes a repeat of its enqueue.");
        }

        Settings = Settings with { Retention = retention };
        return this;
    }
}

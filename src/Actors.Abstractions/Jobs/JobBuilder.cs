using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Configures the limits and retries of a job class. A change also applies to the jobs that are already enqueued.</summary>
/// <typeparam name="TInput">The job's input.</typeparam>
public sealed class JobBuilder<TInput>
    where TInput : class
{
    /// <summary>Leaves most of a pool of database connections, which usually has 100, to the application's requests.</summary>
    private const int DefaultConcurrency = 20;

    private readonly SagaStepBuilder<TInput> _run = new(SagaPlanStep.Create(JobPlan.RunStep, SagaStepClass.Compensatable));
    private SagaStepBuilder<TInput>? _hold;
    private int? _holdPermits;
    private bool _declaresConcurrency;
    private TimeSpan _retention = JobPlan.Retention;

    // A job is known to run at least once, so an operator can retry it for as long as its receipt lasts.
    internal JobBuilder()
        => _run.WithoutUndo().Timeout(SagaRules.DurationMax).ConcurrencyMax(DefaultConcurrency).KeyLifetime(JobPlan.KeyLifetime);

    internal JobLimits Limits => new(_run.Limits.ConcurrencyMax!.Value, _declaresConcurrency, _run.Limits.RateLimit, _holdPermits);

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
        if (_hold is not null) throw new InvalidOperationException("It calls Hold twice. Use one key.");
        _hold = new SagaStepBuilder<TInput>(SagaPlanStep.Create(JobPlan.HoldStep, SagaStepClass.Hold));
        _hold.Take(job => RequireValid(key(job)), permits == 1 ? null : permits, timeout: null);
        _holdPermits = permits;
        return this;
    }

    /// <summary>Sets how many of these jobs each silo runs at once. 1 to 10,000. Default: 20.</summary>
    /// <remarks>The silo's limit for all jobs, <c>Actors:Jobs:ConcurrencyMax</c>, never lowers a number that is set here.</remarks>
    /// <exception cref="InvalidOperationException">The number is out of range.</exception>
    public JobBuilder<TInput> ConcurrencyMax(int jobs)
    {
        _run.ConcurrencyMax(jobs);
        _declaresConcurrency = true;
        return this;
    }

    /// <summary>Limits how many attempts begin in a second, over the whole cluster. Waiting uses no attempt and no timeout.</summary>
    /// <inheritdoc cref="SagaStepBuilder{TInput}.RateLimit" path="/param"/>
    /// <exception cref="InvalidOperationException">The name or the number is invalid, or the job already has a limit.</exception>
    public JobBuilder<TInput> RateLimit(string name, int perSecond)
    {
        _run.RateLimit(name, perSecond);
        return this;
    }

    /// <summary>Sets how long an attempt may take. Then its token is signalled. 10 ms to 7 days. Default: 1 h.</summary>
    /// <remarks>
    /// The job keeps its slot and its <see cref="Hold"/> until its method ends. If the method throws, the job is retried. If it returns,
    /// the job has failed, because nothing tells whether it has done all its work.
    /// </remarks>
    public JobBuilder<TInput> Timeout(TimeSpan timeout)
    {
        _run.Timeout(timeout);
        return this;
    }

    /// <summary>Sets how often a job is tried before it has failed. Default: 200 times in 8 to 16 hours.</summary>
    /// <param name="attempts">The number of attempts, including the first. 1 to 10,000.</param>
    /// <param name="delay">The delay after the first attempt. It doubles each time, up to 5 minutes or itself. Default: 1 s.</param>
    public JobBuilder<TInput> Retry(int attempts, TimeSpan? delay = null)
    {
        var first = delay ?? TimeSpan.FromSeconds(1);
        var longest = DefaultRetries.Outage.DelayMax;
        _run.Retry(new SagaRetry { Attempts = attempts, Delay = first, DelayMax = first > longest ? first : longest });
        return this;
    }

    /// <summary>Sets the exact delay before each further attempt. The job has one attempt more than delays.</summary>
    /// <param name="delays">Each 1 ms to 30 days, and together at most 80 days.</param>
    /// <exception cref="InvalidOperationException">There is no delay, or one is out of range.</exception>
    public JobBuilder<TInput> Retry(params IEnumerable<TimeSpan> delays)
    {
        ArgumentNullException.ThrowIfNull(delays);
        ImmutableArray<TimeSpan> list = [.. delays.Take(SagaRules.AttemptsMax)];
        if (JobPlan.ValidateDelays(list) is { } fault) throw new InvalidOperationException(fault);

        _run.Retry(new SagaRetry { Attempts = list.Length + 1, Delay = list.Min(), DelayMax = list.Max(), Delays = list });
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
        if (retention < JobPlan.RetentionMin || retention > TimeSpan.FromDays(SagaRules.RetentionDaysMax))
        {
            throw new InvalidOperationException(
                $"It has a retention of {retention}. Use 1 to 3,650 days: only a job that is kept recognizes a repeat of its enqueue.");
        }

        _retention = retention;
        return this;
    }

    internal SagaBlueprint ToBlueprint<TJob>()
        where TJob : IJob<TInput>
    {
        _run.Do<TJob>(RunAsync);
        var name = new SagaAttribute(JobAttribute.NameOf(typeof(TInput)));
        var blueprint = new SagaBlueprint<TInput>(name, deadline: null, computedDeadline: null, _hold is null ? [_run] : [_run, _hold]);
        blueprint.BecomeJob(_retention);
        return blueprint;
    }

    private static string RequireValid(string key)
        => Names.Validate("key in the job's Hold", key) is { } wrong ? throw new InvalidOperationException(wrong.Detail) : key;

    private static async Task RunAsync<TJob>(TJob job, SagaContext<TInput> saga, CancellationToken cancellationToken)
        where TJob : IJob<TInput>
    {
        var context = new JobContext
        {
            Id = ScopedKeys.KeyOf(saga.Id),
            IdempotencyKey = JobKeys.Of(saga.Invocation.IdempotencyKey, saga.Data.EditedInput),
            Attempt = saga.Data.Attempt,
            DueAt = saga.DueAt,
            Context = saga.Context,
            Invocation = saga.Invocation,
            OnProgress = saga.Data.OnProgress,
        };
        try
        {
            await job.RunAsync(saga.Input, context, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not JobPostponedException)
        {
            context.ThrowIfPostponed();
            throw;
        }

        // A catch-all of the job must not turn its request into a success.
        context.ThrowIfPostponed();
    }
}

/// <summary>The limits of a job class.</summary>
/// <param name="ConcurrencyMax">How many of its jobs a silo runs at once.</param>
/// <param name="DeclaresConcurrency">Whether the class has set that number itself.</param>
/// <param name="RateLimit">Its rate limit, or null.</param>
/// <param name="HoldPermits">How many jobs with one key run at once; null without a Hold.</param>
internal sealed record JobLimits(int ConcurrencyMax, bool DeclaresConcurrency, StepRateLimit? RateLimit, int? HoldPermits);

using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>What a job class has declared with its <see cref="JobBuilder{TInput}"/>.</summary>
internal sealed record JobSettings
{
    /// <summary>Leaves most of a pool of database connections, which usually has 100, to the application's requests.</summary>
    private const int DefaultConcurrency = 20;

    /// <summary>How many of its jobs a silo runs at once, if the class has set that itself; otherwise null.</summary>
    internal int? DeclaredConcurrency { get; init; }

    /// <summary>How many of its jobs a silo runs at once.</summary>
    internal int ConcurrencyMax => DeclaredConcurrency ?? DefaultConcurrency;

    internal StepRateLimit? RateLimit { get; init; }

    /// <summary>How many jobs with one key run at once; null without a Hold.</summary>
    internal int? HoldPermits { get; init; }

    /// <summary>Whether the whole cluster shares one of its limits, so that only the queue knows whose turn it is.</summary>
    internal bool HasSharedLimit => RateLimit is not null || HoldPermits is not null;

    internal TimeSpan Timeout { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Its retries; null for the default.</summary>
    internal SagaRetry? Retry { get; init; }

    internal TimeSpan Retention { get; init; } = JobRules.Retention;
}

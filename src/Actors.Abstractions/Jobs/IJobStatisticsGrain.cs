using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Tells for each class of jobs whether the cluster keeps up, once for all callers. It stores nothing.</summary>
[Alias("Actors.Jobs.IJobStatisticsGrain")]
internal interface IJobStatisticsGrain : IGrainWithStringKey
{
    /// <summary>Returns the classes that are registered, paused or have jobs, by name. The counts are up to 10 seconds old.</summary>
    [Alias("List")]
    Task<ImmutableArray<JobStatistics>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Returns how long the oldest waiting job of each class has waited: zero if none waits, or in a pause.</summary>
    [Alias("ReadAges")]
    Task<ImmutableDictionary<string, TimeSpan>> ReadAgesAsync(CancellationToken cancellationToken);

    /// <summary>Returns the unfinished jobs whose class no silo has, by name.</summary>
    [Alias("FindStranded")]
    Task<ImmutableArray<StrandedSagas>> FindStrandedAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the last report of a silo.</summary>
    [Alias("Report")]
    Task ReportAsync(JobRateReport report, CancellationToken cancellationToken);
}

/// <summary>The jobs of one class.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobStatistics")]
internal sealed record JobStatistics
{
    internal const string GrainType = "job-statistics";
    internal const string GrainKey = "0";

    /// <summary>A class is behind if a job has waited for longer.</summary>
    internal static readonly TimeSpan AgeMax = TimeSpan.FromHours(1);

    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The jobs whose time has come, and that have not begun.</summary>
    [Id(1)]
    public long Waiting { get; init; }

    /// <summary>The jobs that wait for their time, or for that of their next attempt.</summary>
    [Id(2)]
    public long Later { get; init; }

    [Id(3)]
    public long Running { get; init; }

    [Id(4)]
    public long Retrying { get; init; }

    [Id(5)]
    public long Failed { get; init; }

    /// <summary>How long the oldest of the <see cref="Waiting"/> jobs has been due, by the clock of its database; or null.</summary>
    [Id(6)]
    public TimeSpan? Age { get; init; }

    /// <summary>The jobs that have succeeded in each minute. The last one is the current minute.</summary>
    [Id(7)]
    public ImmutableArray<long> SucceededPerMinute { get; init; } = [];

    /// <summary>The jobs that have failed for good in the same minutes.</summary>
    [Id(8)]
    public ImmutableArray<long> FailedPerMinute { get; init; } = [];

    /// <summary>An operator wants the jobs of a paused class to wait.</summary>
    internal bool IsBehind(bool isPaused) => !isPaused && Age > AgeMax;
}

/// <summary>How many jobs have ended on one silo in the last hour.</summary>
/// <param name="Silo">Identifies the silo's process.</param>
/// <param name="FirstMinute">When it began to count, in minutes since 1970.</param>
/// <param name="Minutes">The minutes in which jobs have ended.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobRateReport")]
internal sealed record JobRateReport(
    [property: Id(0)] Guid Silo, [property: Id(1)] long FirstMinute, [property: Id(2)] ImmutableArray<JobMinute> Minutes);

/// <summary>The jobs of one class that have ended in one minute, which counts from 1970.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobMinute")]
internal sealed record JobMinute(
    [property: Id(0)] string Name, [property: Id(1)] long Minute, [property: Id(2)] long Succeeded, [property: Id(3)] long Failed);

using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>Pauses and resumes one class of jobs. Its key is the name of the jobs.</summary>
[Alias("Actors.Jobs.IJobPauseGrain")]
internal interface IJobPauseGrain : IRecordGrain
{
    /// <summary>Returns the refusal, or null when the pause is durable. A repeat keeps the first pause.</summary>
    [Alias("Pause")]
    Task<Refusal?> PauseAsync(string? reason, CancellationToken cancellationToken);

    /// <summary>Returns the refusal, or null when the class has no pause.</summary>
    [Alias("Resume")]
    Task<Refusal?> ResumeAsync(string? reason, CancellationToken cancellationToken);
}

/// <summary>Lists the paused classes of jobs.</summary>
[Alias("Actors.Jobs.IJobPauseIndexGrain")]
internal interface IJobPauseIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns all pauses, ordered by name.</summary>
    [Alias("List")]
    Task<ImmutableArray<JobPause>> ListAsync(CancellationToken cancellationToken);
}

/// <summary>The pause of a class of jobs.</summary>
/// <param name="Name">The name of the jobs.</param>
/// <param name="Since">When it began, by the database's clock.</param>
/// <param name="By">The operator's name, or null.</param>
/// <param name="Reason">Why, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobPause")]
internal sealed record JobPause(
    [property: Id(0)] string Name,
    [property: Id(1)] DateTimeOffset Since,
    [property: Id(2)] string? By,
    [property: Id(3)] string? Reason)
{
    /// <summary>How long a silo acts on what it has read about a pause. It passes also while a test holds the clock.</summary>
    internal static TimeSpan ReadingLifetime { get; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a caller waits until all earlier readings have expired. The margin covers timers and clock drift.</summary>
    internal static TimeSpan SpreadTime { get; } = ReadingLifetime * 1.1;
}

namespace Actors.Jobs;

/// <summary>Lists and counts jobs.</summary>
[Alias("Actors.Jobs.IJobIndexGrain")]
internal interface IJobIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of jobs, with only the start of their inputs.</summary>
    [Alias("List")]
    Task<Page<JobDescription>> ListAsync(ListJobs request, CancellationToken cancellationToken);

    /// <summary>Counts the jobs that match, for each of the requested statuses. The request's cursor and limit are ignored.</summary>
    [Alias("Count")]
    Task<Page<JobCount>> CountAsync(ListJobs request, CancellationToken cancellationToken);
}

/// <summary>The number of jobs that have a status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobCount")]
internal sealed record JobCount([property: Id(0)] JobStatus Status, [property: Id(1)] long Count);

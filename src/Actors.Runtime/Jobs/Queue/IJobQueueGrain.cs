using System.Collections.Immutable;

namespace Actors.Jobs;

/// <summary>Tells the silos which jobs to run next. It stores nothing, and only silos call it.</summary>
[Alias("Actors.Jobs.IJobQueueGrain")]
internal interface IJobQueueGrain : IGrainWithStringKey
{
    /// <summary>Returns an offer for each class of the request, in the same order.</summary>
    [Alias("Pull")]
    Task<ImmutableArray<JobOffer>> PullAsync(PullJobs request, CancellationToken cancellationToken);
}

/// <summary>What a silo asks for.</summary>
/// <param name="Silo">Identifies the silo's process.</param>
/// <param name="Classes">The classes. Where they share a lock, the earlier one gets it.</param>
/// <param name="Taken">All jobs that the silo is about to start, could not start just now, or runs under a lock.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.PullJobs")]
internal sealed record PullJobs(
    [property: Id(0)] Guid Silo, [property: Id(1)] ImmutableArray<JobDemand> Classes, [property: Id(2)] ImmutableArray<TakenJob> Taken);

/// <summary>A silo's room for one class.</summary>
/// <param name="Name">The name of the jobs.</param>
/// <param name="Wanted">How many it can start. With 0 it only asks whether some wait.</param>
/// <param name="HoldPermits">How many with one key run at once, as the silo's build declares it; null without a Hold.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobDemand")]
internal sealed record JobDemand([property: Id(0)] string Name, [property: Id(1)] int Wanted, [property: Id(2)] int? HoldPermits);

/// <summary>A job that a silo has got from the queue.</summary>
/// <param name="Name">The job's name.</param>
/// <param name="Id">The job's id.</param>
/// <param name="Lock">The lock whose room it uses, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.TakenJob")]
internal sealed record TakenJob([property: Id(0)] string Name, [property: Id(1)] string Id, [property: Id(2)] string? Lock);

/// <summary>The queue's answer for one class.</summary>
/// <param name="Jobs">The jobs to start, the oldest first.</param>
/// <param name="Rest">What waits behind them.</param>
/// <param name="Oldest">The time of the next job that may run; null if there is none.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobOffer")]
internal sealed record JobOffer(
    [property: Id(0)] ImmutableArray<TakenJob> Jobs, [property: Id(1)] JobBacklog Rest, [property: Id(2)] DateTimeOffset? Oldest);

/// <summary>What waits in the queue of a class, leaving out jobs whose time has not come.</summary>
internal enum JobBacklog
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>No job waits.</summary>
    Empty = 1,

    /// <summary>Jobs wait, and all of their locks are full.</summary>
    Blocked = 2,

    /// <summary>A job can run on a silo that has room.</summary>
    Ready = 3,
}

using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Placement;

namespace Actors.Jobs;

/// <summary>Tells the silos which jobs to claim next. It stores nothing, and only silos call it.</summary>
[Alias("Actors.Jobs.IJobQueueGrain")]
internal interface IJobQueueGrain : IGrainWithStringKey
{
    /// <summary>Returns an offer for each class of the request, in the same order.</summary>
    [Alias("Pull")]
    Task<ImmutableArray<JobOffer>> PullAsync(PullJobs request, CancellationToken cancellationToken);
}

/// <summary>
/// Deals the oldest jobs that may run to the silos, one request at a time, so that no two silos try the same job. A second activation
/// would only make them try that: the claim decides who runs a job.
/// </summary>
[GrainType("job-queue"), HashBasedPlacement]
internal sealed class JobQueueGrain(
    StoreListings store,
    IGrainFactory grains,
    IOptions<SweepOptions> options,
    [FromKeyedServices(Clocks.Real)] TimeProvider realTime,
    ILogger<JobQueueGrain> logger)
    : Grain, IJobQueueGrain
{
    private readonly Dictionary<string, ClassQueue> _classes = [];
    private readonly QueueReader _reader = new(store, realTime, logger);
    private readonly LockWatch _locks = new(grains, options.Value.Period, realTime, logger);

    public async Task<ImmutableArray<JobOffer>> PullAsync(PullJobs request, CancellationToken cancellationToken)
    {
        var classes = request.Classes.Select(demand => (Queue: QueueOf(demand.Name), Demand: demand)).ToList();

        // The store is read after this, so a job that has just left the report has left the queue too.
        foreach (var (queue, demand) in classes) queue.Report(request.Silo, demand);
        var databases = await _reader.ReadAsync(classes, request.Failing).WaitAsync(cancellationToken);

        var offers = classes.ConvertAll(one => one.Queue.Deal(request.Silo, one.Demand, databases));
        foreach (var (queue, demand) in classes) _locks.AskDue(queue, demand);
        return [.. offers];
    }

    private ClassQueue QueueOf(string name)
    {
        if (!_classes.TryGetValue(name, out var queue)) _classes[name] = queue = new ClassQueue(name, options.Value.Period, realTime);
        return queue;
    }
}

/// <summary>What a silo asks for.</summary>
/// <param name="Silo">Identifies the silo's process.</param>
/// <param name="Classes">The classes.</param>
/// <param name="Failing">The databases whose jobs the silo does not begin, because it cannot store outcomes there.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.PullJobs")]
internal sealed record PullJobs(
    [property: Id(0)] Guid Silo, [property: Id(1)] ImmutableArray<JobDemand> Classes, [property: Id(2)] ImmutableArray<int> Failing);

/// <summary>A silo's room for one class, and what it has done with that class's jobs.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobDemand")]
internal sealed record JobDemand
{
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>How many jobs the silo can claim. With 0 it only asks whether some wait.</summary>
    [Id(1)]
    public required int Wanted { get; init; }

    /// <summary>How many jobs with one key run at once, as the silo's build declares it; null without a Hold.</summary>
    [Id(2)]
    public int? HoldPermits { get; init; }

    /// <summary>All jobs that the silo is about to claim, could not begin just now, or runs under a lock.</summary>
    [Id(3)]
    public ImmutableArray<TakenJob> Taken { get; init; } = [];

    /// <summary>The jobs that it has left with their locks, or in the lines of those, since its last request.</summary>
    [Id(4)]
    public ImmutableArray<TakenJob> AtLocks { get; init; } = [];

    /// <summary>The earliest place of the jobs that it has put into the queue since its last request; null if there were none.</summary>
    [Id(5)]
    public DateTimeOffset? QueuedSince { get; init; }
}

/// <summary>A job that a silo has got from the queue.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="Lock">The lock whose room it uses, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.TakenJob")]
internal sealed record TakenJob([property: Id(0)] string Id, [property: Id(1)] string? Lock);

/// <summary>The queue's answer for one class.</summary>
/// <param name="Jobs">The jobs to claim, the oldest first.</param>
/// <param name="HasMore">Whether further jobs may run on a silo that has room.</param>
/// <param name="Oldest">The place of the next one; null if it is not known.</param>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobOffer")]
internal sealed record JobOffer(
    [property: Id(0)] ImmutableArray<TakenJob> Jobs, [property: Id(1)] bool HasMore, [property: Id(2)] DateTimeOffset? Oldest);

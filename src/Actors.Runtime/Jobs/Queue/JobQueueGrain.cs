using System.Collections.Immutable;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Placement;

namespace Actors.Jobs;

/// <summary>
/// Deals the oldest jobs that may run to the silos, one request at a time, so that no two silos try the same job. A second activation
/// would only make them try that: a job's own compare-and-set decides who runs it.
/// </summary>
[GrainType("job-queue"), HashBasedPlacement]
internal sealed class JobQueueGrain(
    StoreListings store, IGrainFactory grains, IOptions<SweepOptions> options, ILogger<JobQueueGrain> logger)
    : Grain, IJobQueueGrain
{
    // Jobs of full locks can be among the oldest. Beyond this many, the lanes are read.
    private const int BlockedMax = 32;

    private readonly QueueReader _reader = new(store, logger);
    private readonly Dictionary<string, LaneFinder> _finders = [];
    private readonly PullReports _reports = new(options.Value.Period);
    private readonly HoldGates _gates = new(grains, options.Value.Period, logger);

    public async Task<ImmutableArray<JobOffer>> PullAsync(PullJobs request, CancellationToken cancellationToken)
    {
        // The store is read after this, so a job that has just left the report has left the queue too.
        _reports.Replace(request);
        _gates.BeginPull();
        var pages = await _reader.ReadOldestAsync([.. request.Classes.Select(demand => (demand, LimitOf(demand)))], cancellationToken);

        var offers = ImmutableArray.CreateBuilder<JobOffer>(pages.Count);
        foreach (var (demand, page) in request.Classes.Zip(pages))
        {
            var offer = await OfferAsync(demand, page, cancellationToken);
            _reports.Add(request.Silo, offer.Jobs);
            offers.Add(offer);
        }

        return offers.MoveToImmutable();
    }

    // One more than wanted tells whether a backlog is left.
    private int LimitOf(JobDemand demand)
        => demand.Wanted + 1 + _reports.CountOf(demand.Name) + (demand.HoldPermits is null ? 0 : BlockedMax);

    private async Task<JobOffer> OfferAsync(JobDemand demand, QueuePage page, CancellationToken cancellationToken)
    {
        var waiting = Untaken(demand, page.Jobs);
        var ready = demand.HoldPermits is null ? waiting : await _gates.PassAsync(demand, waiting, _reports);
        if (!page.HasMore) _finders.Remove(demand.Name);

        var mayLackJobs = page.MayLackOlder;
        if (demand.HoldPermits is { } permits && ready.Count <= demand.Wanted && page.HasMore)
        {
            // The first jobs of a lane can be taken, and still be in the queue.
            var perLane = Math.Min(permits, demand.Wanted + 1) + Math.Min(permits + 1, BlockedMax);
            var finder = FinderOf(demand.Name);
            var taken = _reports.ByLock();
            var heads = await finder.ReadHeadsAsync(perLane, name => _gates.WasFull(demand, name, taken), cancellationToken);
            mayLackJobs |= finder.IsBehind;
            waiting = Untaken(demand, page.Jobs.UnionBy(heads, job => job.Id).OrderBy(job => job.At));
            ready = await _gates.PassAsync(demand, waiting, _reports);
        }

        // A Hold can have been removed since the job was stored.
        ImmutableArray<TakenJob> jobs =
            [.. ready.Take(demand.Wanted).Select(job => new TakenJob(demand.Name, job.Id, demand.HoldPermits is null ? null : job.Lock))];
        _gates.NoteMoved(jobs);
        if (ready.Count > jobs.Length) return new JobOffer(jobs, JobBacklog.Ready, ready[jobs.Length].At);
        if (mayLackJobs) return new JobOffer(jobs, JobBacklog.Ready, Oldest: null);
        return new JobOffer(jobs, waiting.Count > jobs.Length ? JobBacklog.Blocked : JobBacklog.Empty, Oldest: null);
    }

    private LaneFinder FinderOf(string name)
    {
        if (!_finders.TryGetValue(name, out var finder)) _finders[name] = finder = new LaneFinder(name, _reader, options.Value.Period);
        return finder;
    }

    private List<QueuedJob> Untaken(JobDemand demand, IEnumerable<QueuedJob> jobs)
        => [.. jobs.Where(job => !_reports.IsTaken(demand.Name, job.Id))];
}

using System.Collections.Concurrent;
using Actors.Hosting;
using Actors.RateLimits;
using Actors.Sagas;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>Asks the queue for jobs when this silo has room, and once in each period of the sweepers, one request at a time.</summary>
internal sealed class JobPuller(
    JobRoom room,
    JobStarter starter,
    JobPauses pauses,
    PermitQueues permits,
    StoreListings store,
    IGrainFactory grains,
    IOptions<SweepOptions> options,
    TimeProvider time,
    ILogger<JobPuller> logger)
    : PeriodicService("pull jobs from the queue", time, logger)
{
    /// <summary>Lets room gather, so that one request brings several jobs.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(500);

    private readonly Guid _id = Guid.NewGuid();
    private readonly Dictionary<StepRateLimit, PermitStock> _stocks = [];
    private readonly ConcurrentQueue<TaskCompletionSource> _catchingUp = [];
    private int _isPollDue;
    private bool _hasFailed;

    /// <summary>For test hosts: returns when this silo has started the due jobs for which it has room and permits.</summary>
    internal async Task CatchUpAsync()
    {
        if (ExecuteTask is not { IsCompleted: false } running) return;

        // The first request finds the classes that have jobs, and the second one gets them.
        for (var request = 0; request < 2; request++)
        {
            var polled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _catchingUp.Enqueue(polled);
            room.Signal();
            await Task.WhenAny(polled.Task, running).ConfigureAwait(false);
        }

        await starter.WhenIdleAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!room.HasClasses) return;
        var polling = RepeatAsync(RequestPollAsync, options.Value.Period, stoppingToken);
        while (!stoppingToken.IsCancellationRequested) await TryAsync(PullOnChangeAsync, stoppingToken).ConfigureAwait(false);

        await polling.ConfigureAwait(false);
        foreach (var stock in _stocks.Values) stock.Dispose();
    }

    protected override void OnFailed(Exception exception)
    {
        _hasFailed = true;
        base.OnFailed(exception);
    }

    private Task RequestPollAsync(CancellationToken stopping)
    {
        Volatile.Write(ref _isPollDue, 1);
        room.Signal();
        return Task.CompletedTask;
    }

    private async Task PullOnChangeAsync(CancellationToken stopping)
    {
        if (_hasFailed) await Task.Delay(PauseAfterFailure, TimeProvider.System, stopping).ConfigureAwait(false);
        else await room.WaitForChangeAsync(stopping).ConfigureAwait(false);
        _hasFailed = false;

        List<TaskCompletionSource> waiting = [];
        while (_catchingUp.TryDequeue(out var caller)) waiting.Add(caller);
        var isPoll = Interlocked.Exchange(ref _isPollDue, 0) == 1 || waiting.Count > 0;
        try
        {
            if (store.CanScanEntries && !store.IsPaused) await PullAsync(isPoll, stopping).ConfigureAwait(false);
        }
        finally
        {
            foreach (var caller in waiting) caller.SetResult();
        }
    }

    private async Task PullAsync(bool isPoll, CancellationToken stopping)
    {
        var stopped = await FindStoppedAsync().WaitAsync(stopping).ConfigureAwait(false);
        var shares = room.Deal(_stocks.ToDictionary(stock => stock.Key, stock => stock.Value.Count), stopped);
        OrderPermits(shares);
        var asking = shares.FindAll(share => !stopped.Contains(share.Job.Name) && (isPoll || share.Wanted > 0));
        if (asking.Count == 0) return;

        var demands = asking.Select(share => new JobDemand(share.Job.Name, share.Wanted, share.Job.Limits.HoldPermits));
        var request = new PullJobs(_id, [.. demands], [.. room.ListTaken(), .. starter.ListResting()]);
        var offers = await grains.GetGrain<IJobQueueGrain>("0").PullAsync(request, stopping).ConfigureAwait(false);
        foreach (var (share, offer) in asking.Zip(offers))
        {
            var stock = share.Job.Limits.RateLimit is { } limit ? _stocks[limit] : null;
            foreach (var ticket in room.Accept(share, offer, () => stock?.Take())) starter.Start(ticket, stopping);
        }

        var isIdle = asking.TrueForAll(share => share.Wanted == 0) && offers.All(offer => offer.Rest != JobBacklog.Ready);
        if (isIdle && _stocks.Count == 0) return;

        // The next round uses the room that is left, and returns the permits that no job needs.
        room.Signal();
        if (!isIdle) await Task.Delay(Pause, TimeProvider.System, stopping).ConfigureAwait(false);
    }

    /// <summary>Returns the classes that are paused, or may be. One that runs and has no jobs costs no read.</summary>
    private async Task<HashSet<string>> FindStoppedAsync()
    {
        var asked = room.Classes.Where(job => room.HasBacklog(job) || pauses.Peek(job.Name) != ClassMode.Running).ToList();
        var modes = await Task.WhenAll(asked.Select(job => pauses.ReadAsync(job.Name))).ConfigureAwait(false);
        return [.. asked.Where((_, index) => modes[index] != ClassMode.Running).Select(job => job.Name)];
    }

    private void OrderPermits(List<ClassShare> shares)
    {
        var limited = shares.Where(share => share.Job.Limits.RateLimit is not null);
        foreach (var sharing in limited.GroupBy(share => share.Job.Limits.RateLimit!))
        {
            var limit = sharing.Key;
            if (!_stocks.TryGetValue(limit, out var stock)) _stocks[limit] = stock = new PermitStock(permits.Of(limit), room.Signal);
            var wanted = Math.Min(sharing.Sum(share => share.Room), limit.PerSecond);
            stock.Order(wanted, since: sharing.Min(share => share.Oldest) ?? Time.GetUtcNow());
        }
    }
}

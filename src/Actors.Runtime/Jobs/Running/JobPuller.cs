using System.Collections.Concurrent;
using Actors.Hosting;
using Actors.Sagas;
using Actors.Sweeping;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>
/// Asks the queue for jobs when this silo has room, and once in each period of the sweepers, one request at a time. It pulls on the
/// <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobPuller(
    JobRunner runner, RunServices silo, IGrainFactory grains, IOptions<SweepOptions> options, ILogger<JobPuller> logger)
    : PeriodicService("pull jobs from the queue", silo.Time, logger)
{
    /// <summary>Lets room gather, so that one request brings several jobs.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(500);

    private readonly Guid _id = Guid.NewGuid();
    private readonly Dictionary<StepRateLimit, PermitStock> _stocks = [];
    private readonly ConcurrentQueue<TaskCompletionSource> _catchingUp = [];
    private int _isPollDue;
    private long _turns;
    private bool _hasFailed;
    private LogLevel _failureLevel;

    protected override LogLevel FailureLevel => _failureLevel;

    private JobBacklogs Backlogs => silo.Backlogs;

    /// <summary>For test hosts: returns when this silo has claimed the due jobs for which it has room and permits.</summary>
    internal async Task CatchUpAsync()
    {
        if (ExecuteTask is not { IsCompleted: false } running) return;

        // The first request finds the classes that have jobs, and the second one gets them.
        for (var request = 0; request < 2; request++)
        {
            var polled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _catchingUp.Enqueue(polled);
            Backlogs.Signal();
            await Task.WhenAny(polled.Task, running).ConfigureAwait(false);
        }

        await silo.Loop.Start(runner.WhenClaimedAsync).ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!Backlogs.All.Any()) return;

        var polling = RepeatAsync(RequestPollAsync, options.Value.Period, stoppingToken);
        await silo.Loop.Start(async () =>
        {
            while (!stoppingToken.IsCancellationRequested) await TryAsync(PullOnChangeAsync, stoppingToken);
        }).ConfigureAwait(false);

        await polling.ConfigureAwait(false);
        foreach (var stock in _stocks.Values) stock.Dispose();
    }

    protected override void OnFailed(Exception exception)
    {
        _hasFailed = true;

        // In every deployment, the queue's grain leaves with its silo.
        _failureLevel = exception is SiloUnavailableException ? LogLevel.Debug : LogLevel.Warning;
        base.OnFailed(exception);
    }

    private Task RequestPollAsync(CancellationToken stopping)
    {
        Volatile.Write(ref _isPollDue, 1);
        Backlogs.Signal();
        return Task.CompletedTask;
    }

    private async Task PullOnChangeAsync(CancellationToken stopping)
    {
        if (_hasFailed) await Task.Delay(PauseAfterFailure, silo.RealTime, stopping);
        else await Backlogs.WaitForChangeAsync(stopping);

        // The queue may have dealt jobs in a reply that was lost.
        if (_hasFailed)
        {
            foreach (var backlog in Backlogs.All) backlog.GoBackTo(DateTimeOffset.UnixEpoch);
        }

        List<TaskCompletionSource> waiting = [];
        while (_catchingUp.TryDequeue(out var caller)) waiting.Add(caller);
        var isPoll = Interlocked.Exchange(ref _isPollDue, 0) == 1 || waiting.Count > 0 || _hasFailed;
        _hasFailed = false;
        try
        {
            if (!silo.Store.IsPaused) await PullAsync(isPoll, stopping);
        }
        finally
        {
            foreach (var caller in waiting) caller.SetResult();
        }
    }

    private async Task PullAsync(bool isPoll, CancellationToken stopping)
    {
        var running = await FindRunningAsync().WaitAsync(stopping);
        var wanted = Share(runner.IsOpen ? running.FindAll(backlog => backlog.MayHaveJobs) : []);
        var asking = running.FindAll(backlog => isPoll || wanted.GetValueOrDefault(backlog) > 0);
        if (asking.Count == 0) return;

        var taken = runner.ListTaken();
        var demands = asking.Select(backlog => TakeDemand(backlog, wanted.GetValueOrDefault(backlog), taken[backlog.Job]));
        var request = new PullJobs(_id, [.. demands], silo.Outages.Databases);
        var offers = await grains.GetGrain<IJobQueueGrain>("0").PullAsync(request, stopping);
        foreach (var (backlog, offer) in asking.Zip(offers)) Accept(backlog, offer);

        // The next round uses the room that is left, and returns the permits that no job needs.
        if (_stocks.Count > 0 || asking.Exists(backlog => backlog.MayHaveJobs)) Backlogs.Signal();
        if (wanted.Values.Any(count => count > 0)) await Task.Delay(Pause, silo.RealTime, stopping);
    }

    /// <summary>
    /// Returns the classes that are not paused. That which has waited longest for a job comes first. One that runs and has no jobs costs no
    /// read.
    /// </summary>
    private async Task<List<ClassBacklog>> FindRunningAsync()
    {
        var all = Backlogs.All.OrderBy(backlog => backlog.LastTurn).ToList();
        var modes = await Task.WhenAll(all.Select(ReadModeAsync));

        // Only a pull would empty these lists.
        foreach (var (paused, _) in all.Zip(modes).Where(one => one.Second != ClassMode.Running)) paused.AtLocks.Clear();
        return [.. all.Where((_, index) => modes[index] == ClassMode.Running)];

        Task<ClassMode> ReadModeAsync(ClassBacklog backlog)
        {
            var isIdle = !backlog.MayHaveJobs && silo.Pauses.Peek(backlog.Job.Name) == ClassMode.Running;
            return isIdle ? Task.FromResult(ClassMode.Running) : silo.Pauses.ReadAsync(backlog.Job.Name);
        }
    }

    /// <summary>Returns how many jobs each class asks for. Behind a rate limit, that is at most the permits that have arrived.</summary>
    private Dictionary<ClassBacklog, int> Share(List<ClassBacklog> hungry)
    {
        OrderPermits(hungry);
        var permits = _stocks.ToDictionary(stock => stock.Key, stock => stock.Value.Count);
        var shares = silo.Slots.Share(hungry.ConvertAll(backlog => backlog.Job), TryTakePermit);
        return hungry.Zip(shares).ToDictionary();

        bool TryTakePermit(JobClass job) => job.Settings.RateLimit is not { } limit || permits[limit]-- > 0;
    }

    private void OrderPermits(List<ClassBacklog> hungry)
    {
        var byLimit = hungry.Where(backlog => backlog.Job.Settings.RateLimit is not null)
            .ToLookup(backlog => backlog.Job.Settings.RateLimit!);
        foreach (var limit in byLimit.Select(sharing => sharing.Key).Except(_stocks.Keys).ToList())
        {
            _stocks[limit] = new PermitStock(silo.Permits.Of(limit), Backlogs.Signal);
        }

        foreach (var (limit, stock) in _stocks)
        {
            var room = byLimit[limit].Sum(backlog => silo.Slots.RoomOf(backlog.Job));
            stock.Order(Math.Min(room, limit.PerSecond), since: byLimit[limit].Min(backlog => backlog.Oldest) ?? Time.GetUtcNow());
        }
    }

    /// <summary>Moves what this silo has to tell about a class into a request.</summary>
    private static JobDemand TakeDemand(ClassBacklog backlog, int wanted, IEnumerable<TakenJob> taken)
    {
        var demand = new JobDemand
        {
            Name = backlog.Job.Name,
            Wanted = wanted,
            HoldPermits = backlog.Job.Settings.HoldPermits,
            Taken = [.. taken],
            AtLocks = [.. backlog.AtLocks],
            QueuedSince = backlog.QueuedSince,
        };
        backlog.AtLocks.Clear();
        backlog.QueuedSince = null;
        backlog.HasNews = false;
        return demand;
    }

    private void Accept(ClassBacklog backlog, JobOffer offer)
    {
        var stock = backlog.Job.Settings.RateLimit is { } limit ? _stocks.GetValueOrDefault(limit) : null;
        foreach (var job in offer.Jobs) runner.Start(backlog.Job, job, stock?.Take());

        // Jobs that have come during the request do not keep new ones in the queue while there is room. Else it would never be left.
        backlog.IsBehind = offer.HasMore || (backlog.HasNews && !silo.Slots.HasRoom(backlog.Job));
        backlog.Oldest = offer.Oldest;
        if (!offer.Jobs.IsEmpty) backlog.LastTurn = ++_turns;
    }
}

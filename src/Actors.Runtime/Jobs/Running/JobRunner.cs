using Actors.Erasure;
using Actors.Hosting;
using Actors.RateLimits;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Jobs;

/// <summary>Has the runs of this silo, at most one for each job. Use it only on the <see cref="JobLoop"/>.</summary>
internal sealed class JobRunner(RunServices silo, JobCells cells, MemoryGuard memory)
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<RecordKey, JobRun> _runs = [];
    private Task _checking = Task.CompletedTask;
    private int _releases;

    /// <summary>Whether this silo works on any job. Test hosts ask that on other threads.</summary>
    internal bool IsBusy => _runs.Count > 0 || _releases > 0;

    /// <summary>Whether this silo takes further jobs.</summary>
    internal bool IsOpen => !silo.Shutdown.HasBegun && !silo.Store.IsPaused && memory.CheckRoom();

    internal JobRun? Find(RecordKey key) => _runs.GetValueOrDefault(key);

    /// <summary>Returns a run for a job that is about to be created, if it may skip the queue; else null. Start it in any case.</summary>
    internal JobRun? TryAdmit(JobCell cell)
    {
        if (cell.Class is not { Settings.HasSharedLimit: false } job || !IsOpen) return null;
        if (silo.Backlogs.Of(job).IsBehind || !silo.Slots.HasRoom(job)) return null;
        if (silo.Outages.Blocks(cell.Key)) return null;
        return TryAdd(job, cell.Id, lockName: null, permit: null);
    }

    /// <summary>Claims and runs a job that the queue has dealt to this silo.</summary>
    internal void Start(JobClass job, TakenJob dealt, StepPermit? permit)
    {
        if (TryAdd(job, dealt.Id, dealt.Lock, permit) is { } run) run.Start(claimed: null);
        else permit?.Dispose();
    }

    /// <summary>Acts on a job that a command has read or written: signals its run, or else pulls it and releases its locks.</summary>
    internal async Task FollowAsync(JobCell cell, JobResult result)
    {
        Find(cell.Key)?.Notice();
        if (Find(cell.Key) is not null || result is not { HasWritten: true, Job: { } job }) return;

        if (cell.Class is { } known && cell.Peek() is { } at) silo.Backlogs.Note(known, cell.Id, job, at.Now);
        if (job.Releases is not null) await ReleaseAsync(cell, job);
    }

    /// <summary>As <see cref="FollowAsync"/>, without waiting for the locks.</summary>
    internal void Follow(JobCell cell, JobResult result) => _ = FollowAsync(cell, result);

    /// <inheritdoc cref="JobHolds.ReleaseAsync"/>
    internal async Task ReleaseAsync(JobCell cell, JobState? job)
    {
        // The caller may close its cell first.
        using var own = cells.Open(cell.Name, cell.Id);
        _releases++;
        await silo.Holds.ReleaseAsync(own, job);
        _releases--;
    }

    /// <summary>Returns why a job that is due will wait, if only this silo can tell; otherwise null.</summary>
    internal JobError? ExplainWait(JobClass job)
    {
        if (!IsOpen || job.Settings.HoldPermits is not null || silo.Pauses.Peek(job.Name) == ClassMode.Paused) return null;
        if (job.Settings.RateLimit is not { } rate) return JobErrors.HeldBack(JobErrors.NoSlot);
        return silo.Backlogs.Of(job).IsBehind ? JobErrors.HeldBack(rate.Explain()) : null;
    }

    /// <summary>Returns the jobs that the queue must not deal again, or whose lanes this silo uses, by class.</summary>
    internal ILookup<JobClass, TakenJob> ListTaken()
        => _runs.Values.Where(run => !run.IsClaimed || run.Lock is not null).ToLookup(run => run.Class, run => run.Taken);

    /// <summary>Completes when the claims that are under way have ended.</summary>
    internal Task WhenClaimedAsync() => Task.WhenAll(_runs.Values.Select(run => run.Claiming));

    private JobRun? TryAdd(JobClass job, string id, string? lockName, StepPermit? permit)
    {
        var cell = cells.Open(job.Name, id);
        if (_runs.ContainsKey(cell.Key))
        {
            cell.Dispose();
            return null;
        }

        var run = new JobRun(silo, cell, Remove) { Lock = lockName, Permit = permit };
        _runs.Add(cell.Key, run);
        if (_checking.IsCompleted) _checking = silo.Loop.Start(CheckWaitsAsync);
        return run;
    }

    private void Remove(RecordKey key) => _runs.Remove(key);

    /// <summary>One timer for all runs, because most are over within a millisecond.</summary>
    private async Task CheckWaitsAsync()
    {
        while (_runs.Count > 0 && !silo.Shutdown.GivenUp.IsCancellationRequested)
        {
            await Task.Delay(CheckPeriod, silo.RealTime);
            foreach (var run in _runs.Values) run.GiveWayIfStalled();
        }
    }
}

/// <summary>What the runs of a silo share.</summary>
internal sealed record RunServices(
    JobLoop Loop,
    JobSlots Slots,
    JobBacklogs Backlogs,
    JobHolds Holds,
    JobSuspects Suspects,
    JobPauses Pauses,
    PermitQueues Permits,
    StoreOutages Outages,
    BadJobs BadJobs,
    StoreRecords Store,
    JobJournal Journal,
    HostShutdown Shutdown,
    SiloEnding Ending,
    MethodsInProgress Methods,
    IServiceScopeFactory Scopes,
    TimeProvider Time,
    [FromKeyedServices(Clocks.Real)] TimeProvider RealTime);

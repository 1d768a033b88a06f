using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Actors.Attempts;
using Actors.RateLimits;
using Actors.Records;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// One turn of this silo with a job: it claims the job, passes its limits, makes one attempt, stores the outcome, and releases the lock.
/// Use it only on the <see cref="JobLoop"/>.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It releases what it holds when it ends by itself.")]
internal sealed class JobRun
{
    private const string WasPaused = "It was put back, because its class was paused.";
    private const string MayBePaused = "It was put back, because the store could not tell whether its class is paused.";
    private const string StoreIsPaused = "It was put back, because the store is paused.";
    private const string HasLock = "It has got its lock, and waits for a slot.";
    private const string IsNotWanted = "It was changed before it began.";

    /// <summary>How long a job waits for a slot or a permit, and keeps a slot while its database or its lock does not answer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>How long the queue passes over a job that could not begin, so that it is not tried without a pause.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    private static readonly Backoff StoreRetries = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1), 2);

    private readonly RunServices _silo;
    private readonly JobCell _cell;
    private readonly Action<RecordKey> _onEnded;
    private readonly AttemptDrain _drain;
    private JobSlots.Slot _slot;
    private long? _waitsSince;
    private IDisposable? _seat;
    private JobClaim? _claim;
    private JobExecution? _execution;
    private Task? _claiming;
    private bool _isNotified;
    private bool _rests;
    private bool _isPassedOver;

    /// <param name="silo">The silo's services.</param>
    /// <param name="cell">The job. The run disposes it.</param>
    /// <param name="onEnded">Is called when the silo no longer has the job.</param>
    internal JobRun(RunServices silo, JobCell cell, Action<RecordKey> onEnded)
    {
        (_silo, _cell, _onEnded) = (silo, cell, onEnded);
        _drain = new AttemptDrain(silo.Shutdown, () => Volatile.Read(ref _execution)?.Interrupt());
        _slot = silo.Slots.Request(Class);
        _waitsSince = silo.RealTime.GetTimestamp();
    }

    internal JobClass Class => _cell.Class!;

    /// <summary>The lock whose lane the job uses, or null.</summary>
    internal string? Lock { get; set; }

    /// <summary>The permit of the class's rate limit, or null.</summary>
    internal StepPermit? Permit { get; set; }

    internal TakenJob Taken => new(_cell.Id, Lock);

    /// <summary>Whether the job has left the queue for this run.</summary>
    internal bool IsClaimed => _claim is not null;

    internal Task Claiming => _claiming ?? Task.CompletedTask;

    /// <summary>The attempt, from when its method is called until its outcome is stored. Otherwise null.</summary>
    internal JobExecution? Execution => _execution;

    internal GrainDeadlocks Deadlocks { get; } = new();

    /// <summary>Begins the run.</summary>
    /// <param name="claimed">The job, if its enqueue has claimed it. Null lets the run claim it.</param>
    internal void Start(JobState? claimed)
    {
        var claiming = claimed is null ? new TaskCompletionSource() : null;
        _claiming = claiming?.Task;
        _ = _silo.Loop.Start(() => RunAsync(claimed, claiming));
    }

    /// <summary>Ends a run that was admitted for a job which its enqueue has not claimed.</summary>
    internal void Abandon() => End();

    /// <summary>Notes that the job's lock has news. It may have overtaken the lock's answer to this run.</summary>
    internal void NoteLockNews() => _isNotified = true;

    /// <summary>Signals the method if the job was cancelled, or its row no longer has this run's claim. Call it after a decision.</summary>
    internal void Notice()
    {
        if (_execution is not { IsRunning: true } execution || _cell.Committed() is not { } at) return;
        if (!HasClaim(at)) execution.Interrupt();
        else if (at.Job!.Cancellation is not null) execution.Cancel();
    }

    /// <summary>Frees the slot, or leaves the line for one, if the job has waited for too long.</summary>
    internal void GiveWayIfStalled()
    {
        if (_waitsSince is not { } since || _silo.RealTime.GetElapsedTime(since) < Patience) return;
        _waitsSince = null;
        FreeSlot();
    }

    private async Task RunAsync(JobState? claimed, TaskCompletionSource? claiming)
    {
        try
        {
            var job = claimed ?? await TryClaimAsync();
            claiming?.SetResult();
            if (job is { Claim: { } claim } && claim.Silo == _cell.Policy.Silo) job = await AttemptAsync(job, claim);

            FreeSlot();
            await _silo.Holds.ReleaseAsync(_cell, job);
        }
        catch (Exception exception)
        {
            FreeSlot();
            _silo.Journal.Broken(_cell, exception);
            _rests = true;
        }

        claiming?.TrySetResult();
        _claim = null;
        if (_rests) await Task.Delay(Rest, _silo.RealTime, _silo.Shutdown.Begun).ConfigureAwait(Waits.Quiet);
        End();
    }

    /// <summary>Returns the job after the claim, which another silo may have won; null if the store has failed.</summary>
    private async Task<JobState?> TryClaimAsync()
    {
        for (var isRepeat = false; ; isRepeat = true)
        {
            try
            {
                return await ClaimOrPassOverAsync();
            }
            catch (RecordFaultException fault)
            {
                // After an unknown outcome, the repeat reads the row, and finds the claim. Otherwise a sweeper rescues the job.
                if (fault.Code == ActorsErrorCode.OutcomeUnknown && !isRepeat) continue;
                if (!_silo.Shutdown.HasBegun) _silo.Outages.ReportClaim(_cell.Name, fault);
                _rests = true;
                return null;
            }
        }
    }

    private async Task<JobState?> ClaimOrPassOverAsync()
    {
        RecordFaultException permanent;
        try
        {
            return await ClaimAsync();
        }
        catch (RecordFaultException fault) when (fault.IsPermanent || fault.Cause is UnreachableException)
        {
            permanent = fault;
        }
        catch (Exception exception) when (exception is not (RecordFaultException or OutOfMemoryException))
        {
            permanent = RecordFaults.Damaged(_cell.Key, exception);
        }

        FreeSlot();
        await _silo.BadJobs.PassOverAsync(_cell, Lock, permanent);
        _isPassedOver = true;
        return null;
    }

    private async Task<JobState?> ClaimAsync()
    {
        var at = await _cell.PeekAsync();
        if (!JobMachine.IsReady(at.Job, at.Now) || _silo.Shutdown.HasBegun) return at.Job;

        var job = at.Job;
        var request = new ClaimRequest(_cell.Key, job.Revision);
        if (Class.Settings.HoldPermits is not null)
        {
            var (name, obstacle) = await Task.Run(() => Class.FindLock(_cell.Id, job.Input.Text, job.Context, job.FirstDueAt));
            request = request with { Lock = name, Obstacle = obstacle };
        }

        if (request.Obstacle is null && JobSuspects.IsSuspect(job, at.Policy))
        {
            _seat ??= await _silo.Suspects.TryTakeSeatAsync(Class, job, at.Policy);
            if (_seat is null) request = request with { Obstacle = JobSuspects.SetAside(job) };
        }

        var result = await _cell.WriteAsync(now => JobMachine.Claim(now, request));
        if (result.HasWritten && request.Obstacle is { } met) _silo.Journal.NoteOutcome(_cell, job.Attempts + 1, met, result.Job);
        return result.Job;
    }

    /// <summary>Returns the job as this run has left it; null if that could not be stored.</summary>
    private async Task<JobState?> AttemptAsync(JobState job, JobClaim claim)
    {
        (_claim, Lock) = (claim, job.Hold?.Lock);
        using var scope = _silo.Journal.BeginScope(_cell, job);

        var outcome = await PassLimitsAsync(job);
        using var span = outcome is null ? StartSpan(job) : null;
        outcome ??= CheckLastMoment() ?? await ExecuteAsync(job, claim);
        FreeSlot();
        if (outcome is AttemptOutcome.Failed(var error, _, _)) AttemptTrace.Fail(span, error.Code, error.Detail);

        var result = await StoreAsync(claim, outcome);
        _execution = null;
        _silo.Journal.NoteOutcome(_cell, job.Attempts + 1, outcome, result?.FormerRun ?? result?.Job);
        return result?.Job;
    }

    /// <summary>Returns null when the job has its slot, its lock and its permit, and its class is not paused.</summary>
    private async ValueTask<AttemptOutcome?> PassLimitsAsync(JobState job)
    {
        if (!await WaitForSlotAsync()) return new AttemptOutcome.HeldBack(JobErrors.NoSlot);
        if (job.Hold is { } hold)
        {
            _waitsSince = _silo.RealTime.GetTimestamp();
            var refusal = await _silo.Holds.AcquireAsync(_cell.Name, hold);
            _rests = refusal is AttemptOutcome.HeldBack;
            if (refusal is not null) return refusal;
            if (!await WaitForSlotAsync()) return new AttemptOutcome.HeldBack(JobErrors.NoSlot);
        }

        // The permit of the pull can have expired.
        if (Class.Settings.RateLimit is { } rate && Permit is not { IsValid: true })
        {
            Permit?.Dispose();
            using var patience = new CancellationTokenSource(Patience, _silo.RealTime);
            Permit = await _silo.Permits.Of(rate).TakeAsync(job.PlaceAt, patience.Token);
            if (Permit is null) return new AttemptOutcome.HeldBack(rate.Explain());
        }

        // After every other wait, so that the answer is fresh.
        var mode = await _silo.Pauses.ReadAsync(_cell.Name);
        if (mode == ClassMode.Running) return null;
        _rests = mode == ClassMode.Unknown;
        return new AttemptOutcome.HeldBack(mode == ClassMode.Paused ? WasPaused : MayBePaused);
    }

    private async ValueTask<bool> WaitForSlotAsync()
    {
        // A slow answer has cost the job its slot.
        if (_slot is { IsGranted: false, Place: null }) _slot = _silo.Slots.Request(Class);
        if (!_slot.IsGranted)
        {
            _waitsSince = _silo.RealTime.GetTimestamp();
            await _slot.Settled;
        }

        _waitsSince = null;
        return _slot.IsGranted;
    }

    /// <summary>Returns why the method must not be called, or null. Nothing awaits between this and the call.</summary>
    private AttemptOutcome.HeldBack? CheckLastMoment()
    {
        if (_silo.Shutdown.HasBegun) return new(AttemptDrain.Reason);
        if (_silo.Store.IsPaused) return new(StoreIsPaused);
        if (_silo.Outages.Blocks(_cell.Key)) return new(StoreOutages.Reason);
        if (_cell.Peek() is not { } at || !HasClaim(at) || at.Job!.Cancellation is not null) return new(IsNotWanted);
        return Permit?.TryUse() is false ? new(Class.Settings.RateLimit!.Explain()) : null;
    }

    private async Task<AttemptOutcome> ExecuteAsync(JobState job, JobClaim claim)
    {
        if (_seat is not null) _silo.Journal.Suspected(_cell, job.Crashes);

        var started = _silo.RealTime.GetTimestamp();
        var execution = new JobExecution(_silo, _cell, job, claim, Deadlocks);
        Volatile.Write(ref _execution, execution);
        var outcome = await execution.RunAsync(_drain);

        _silo.Slots.NoteAttempt(Class, _silo.RealTime.GetElapsedTime(started));
        if (outcome is AttemptOutcome.Returned) Permit?.NoteAnswer();
        return outcome;
    }

    /// <summary>Stores an outcome, without its texts if those cannot be stored. Returns null if the process ends first.</summary>
    private async Task<JobResult?> StoreAsync(JobClaim claim, AttemptOutcome outcome)
    {
        try
        {
            return await WriteOutcomeAsync(claim, outcome, _execution?.Progress);
        }
        catch (Exception exception) when (exception is not RecordFaultException { IsUnreadable: true })
        {
            _silo.Journal.TextsNotStored(_cell, exception);
            return await WriteOutcomeAsync(claim, outcome.WithoutTexts(), progress: null);
        }
    }

    /// <summary>Repeats the write, and never the method, while the store is at fault. Returns null if the process ends first.</summary>
    private async Task<JobResult?> WriteOutcomeAsync(JobClaim claim, AttemptOutcome outcome, JobProgress? progress)
    {
        var jitter = Random.Shared.NextDouble();
        int? failing = null;
        try
        {
            for (var failures = 1; ; failures++)
            {
                try
                {
                    return await _cell.WriteAsync(at => AttemptMachine.Finish(at, claim, WithLockNews(outcome), progress, jitter));
                }
                catch (RecordFaultException fault) when (fault is { IsPermanent: false, Cause: not UnreachableException })
                {
                    if (_silo.Shutdown.GivenUp.IsCancellationRequested || _silo.Ending.Begun.IsCancellationRequested)
                    {
                        if (outcome is AttemptOutcome.Returned) _silo.Journal.NotStored(_cell, fault);
                        return null;
                    }

                    failing ??= _silo.Outages.Begin(_cell.Key);
                    _silo.Outages.ReportOutcome(fault);
                }

                await Task.Delay(StoreRetries.After(failures, jitter), _silo.RealTime, _silo.Shutdown.GivenUp).ConfigureAwait(Waits.Quiet);
            }
        }
        finally
        {
            if (failing is { } database) _silo.Outages.End(database);
        }
    }

    /// <summary>A lock notifies only once, so a job whose notice has already come must ask again instead of waiting.</summary>
    private AttemptOutcome WithLockNews(AttemptOutcome outcome)
        => outcome is AttemptOutcome.InLine && _isNotified ? new AttemptOutcome.HeldBack(HasLock) { KeepsHold = true } : outcome;

    private bool HasClaim(JobImage at) => at.Job?.Claim == _claim && at.IsOwn(_claim);

    private Activity? StartSpan(JobState job)
        => AttemptTrace.Start(job.Metadata?.Trace, new TracedAttempt(_cell.Name, _cell.Id, JobRules.Step, job.Attempts + 1), cause: null);

    private void FreeSlot()
    {
        var wasUsed = _slot.IsGranted || _slot.Place is not null;
        _slot.Dispose();
        if (wasUsed) _silo.Backlogs.NoteRoom();
    }

    private void End()
    {
        FreeSlot();
        Permit?.Dispose();
        _seat?.Dispose();
        _onEnded(_cell.Key);

        if (!_isPassedOver) NotePlace();
        if (Lock is not null) _silo.Backlogs.NoteReady(Class);

        _cell.Dispose();
        _drain.Dispose();
    }

    /// <summary>The queue has skipped the job while this run had it. If the row is unknown, the scan begins at the front.</summary>
    private void NotePlace()
    {
        if (_cell.Committed() is not { } at) _silo.Backlogs.Of(Class).GoBackTo(DateTimeOffset.UnixEpoch);
        else if (at.Job is { } job) _silo.Backlogs.Note(Class, _cell.Id, job, at.Now);
    }
}

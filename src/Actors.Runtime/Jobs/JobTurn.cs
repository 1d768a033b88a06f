using Actors.Commands;
using Actors.Hosting;
using Actors.RateLimits;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>What the jobs of a silo share.</summary>
internal sealed record JobLimiters(
    JobRoom Room, JobSlots Slots, PermitQueues Permits, JobPauses Pauses, StoreListings Store, HostShutdown Shutdown, JobRates Rates);

/// <summary>
/// Connects one activation of a job to its silo's limits and to the queue. A write gives the job a driver only together with a ticket.
/// It runs on the scheduler of the job's grain.
/// </summary>
/// <param name="id">The job's id.</param>
/// <param name="ownClass">The job's class; null if this build lacks it.</param>
/// <param name="silo">What the silo's jobs share.</param>
/// <param name="onQueued">Is called when the job is in the queue, and this activation has nothing left to do.</param>
/// <param name="isLeaving">Whether this activation ends when its calls have.</param>
internal sealed class JobTurn(string id, JobClass? ownClass, JobLimiters silo, Action onQueued, Func<bool> isLeaving) : IDisposable
{
    private const string NoSlot = "It waits until fewer jobs run. To run more at once, raise their ConcurrencyMax.";
    private const string WasPaused = "It was put back, because its class was paused.";
    private const string MayBePaused = "It was put back, because the store could not tell whether its class is paused.";

    private JobTicket? _ticket;
    private IDisposable? _slot;
    private bool _isDriving;

    /// <summary>Whether the job's class was paused when this silo last read that.</summary>
    internal bool IsPaused => ownClass is not null && silo.Pauses.Peek(ownClass.Name) == ClassMode.Paused;

    private JobRoom Room => silo.Room;

    private bool IsPulled => silo.Store.CanScanEntries;

    /// <summary>How long a job with a ticket waits in memory. Without a queue to pull from, only sweepers would bring it back.</summary>
    private TimeSpan Patience => IsPulled ? TimeSpan.FromSeconds(1) : TimeSpan.FromMinutes(1);

    /// <summary>Completes a decision that writes. The job goes on if this silo has room for it, and else into the queue.</summary>
    internal SagaDecision Complete(DecisionContext context, SagaDecision decision)
    {
        if (decision.Next is not { Job: not null } job) return decision;
        if (job.Phase().HasDriver() && !MayGoOn(context, job, decision.Reply.Action))
        {
            decision = QueueMachine.Withhold(context, decision, context.Now.IsPaused ? null : ExplainWait());
            job = decision.Next!;
        }

        if (!QueueMachine.BelongsInQueue(job)) return QueueMachine.Remove(decision);
        if (IsPaused) decision = QueueMachine.YieldLock(decision);
        var hasLanes = ownClass is not { Limits.HoldPermits: null };
        var route = new QueueRoute(IsPulled, ownClass is not null, hasLanes, FindLock(context, decision.Next!));
        return QueueMachine.Place(context, decision, route);
    }

    /// <summary>Call it when a decision that writes has been stored, or has failed.</summary>
    /// <param name="job">The job with all decisions so far.</param>
    /// <param name="now">The current time.</param>
    internal void OnDecided(SagaState? job, DateTimeOffset now)
    {
        // The caller of a decision that has made this activation the driver starts that driver next.
        var willDrive = job is { HasLocalDriver: true } && job.Phase().HasDriver();
        if (!_isDriving && !willDrive) Rest(job, Detach());
        if (ownClass is not null && job?.Job?.Place?.At <= now) Room.NoteQueued(ownClass);
    }

    /// <summary>Brings <see cref="IsPaused"/> up to date, unless the job has ended.</summary>
    internal Task LearnOfPauseAsync(SagaState? job)
        => ownClass is null || job.Phase() == SagaPhase.Ended ? Task.CompletedTask : silo.Pauses.ReadAsync(ownClass.Name);

    /// <summary>Returns the reply of an attempt that must not begin because of a pause, or null. Call it after every other wait.</summary>
    internal async Task<CommandReply?> CheckPauseAsync(CancellationToken interrupted)
    {
        var reading = silo.Pauses.ReadAsync(ownClass!.Name);
        await ((Task)reading).WaitAsync(interrupted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!reading.IsCompleted) return StepSender.HeldBack(StepFailures.NotWanted);
        return await reading switch
        {
            ClassMode.Running => null,
            ClassMode.Paused => StepSender.HeldBack(WasPaused),
            _ => StepSender.HeldBack(MayBePaused),
        };
    }

    /// <summary>Is called once for each write that is durable.</summary>
    internal void OnWritten(SagaState? before, SagaState? after) => silo.Rates.Note(before, after);

    internal void OnDriverStarted() => _isDriving = true;

    /// <summary>Keeps the job's place in its lane until it has released its lock.</summary>
    /// <param name="duties">The release.</param>
    /// <param name="newest">Returns the job with all decisions so far.</param>
    internal async Task OnDriverStoppedAsync(Task duties, Func<SagaState?> newest)
    {
        _isDriving = false;
        var ticket = Detach();
        await duties.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Rest(newest(), ticket);
        if (ownClass is not null && newest() is { Job.Place: not null, RetryAt: null }) Room.NoteQueued(ownClass);
    }

    /// <summary>Gives back a ticket that a pull has reserved, and no decision has claimed. Returns whether there was one.</summary>
    internal bool DeclinePull() => ownClass is not null && Room.Decline(ownClass.Name, id);

    /// <summary>Makes an attempt with a slot, and with a permit if the class has a rate limit.</summary>
    /// <param name="since">Since when the job has waited.</param>
    /// <param name="send">Calls the job's method.</param>
    /// <param name="interrupted">Ends the waits.</param>
    internal async Task<CommandReply> AttemptAsync(
        DateTimeOffset since, Func<StepPermit?, Task<CommandReply>> send, CancellationToken interrupted)
    {
        var ticket = _ticket;
        if (ticket is not null) Room.BeginAttempt(ticket);
        _slot = await silo.Slots.TakeAsync(ownClass!, Patience, interrupted);
        if (_slot is null)
        {
            if (ticket is not null && !interrupted.IsCancellationRequested) Room.NoteStall(ticket, Patience);
            return StepSender.HeldBack(NoSlot);
        }

        try
        {
            return await SendWithPermitAsync(ticket, since, send, interrupted);
        }
        finally
        {
            _slot?.Dispose();
            _slot = null;
        }
    }

    /// <summary>Leaves the slot of the current attempt to a method that outlives this activation.</summary>
    internal void KeepSlotUntil(Task method)
    {
        _ = FreeAsync(_slot, Room.Occupy(ownClass!));
        _slot = null;

        async Task FreeAsync(IDisposable? slot, JobTicket ticket)
        {
            await method.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            slot?.Dispose();
            Room.Close(ticket);
        }
    }

    public void Dispose()
    {
        if (Detach() is { } ticket) Room.Close(ticket);
    }

    private async Task<CommandReply> SendWithPermitAsync(
        JobTicket? ticket, DateTimeOffset since, Func<StepPermit?, Task<CommandReply>> send, CancellationToken interrupted)
    {
        var rate = ownClass!.Limits.RateLimit;
        using var permit = rate is null ? null : await FindPermitAsync(rate, ticket?.TakePermit(), since, interrupted);
        if (rate is not null && permit is null) return StepSender.HeldBack(CallTurn.Explain(rate));
        if (await CheckPauseAsync(interrupted) is { } heldBack) return heldBack;

        var started = TimeProvider.System.GetTimestamp();
        try
        {
            return await send(permit);
        }
        finally
        {
            if (ticket is not null) Room.EndAttempt(ticket, TimeProvider.System.GetElapsedTime(started));
        }
    }

    private bool MayGoOn(DecisionContext context, SagaState job, SagaAction action)
    {
        if (ownClass is null) return action is not SagaAction.Call;
        if (silo.Shutdown.HasBegun) return action is not (SagaAction.Call or SagaAction.Delay);
        if (action is SagaAction.Delay) return !IsPaused && _ticket is not null && Room.TryPause(_ticket);
        if (action is not SagaAction.Call) return true;

        // The driver goes on, for example after it has got its lock.
        if (_isDriving && context.Saga.Phase().HasDriver()) return true;
        if (context.Now.IsPaused || IsPaused) return false;

        // A call that was under way can wake the job. The end of the activation would then cut its attempt off.
        if (isLeaving()) return false;

        _ticket ??= Room.TryAdmit(ownClass, id, IsPulled);
        if (_ticket is null) return false;

        // The queue has asked the lock of the job's lane. If a deployment has changed the key, the job must go to its own lane first.
        if (context.Saga?.Job?.Place is not { HasChangedLane: false } place) return true;
        return FindLock(context, job) is not { } needed || needed == place.Lock;
    }

    /// <summary>Returns null if the job will probably be pulled at once, or its description shows its wait: a lock or a pause.</summary>
    private string? ExplainWait()
    {
        if (silo.Shutdown.HasBegun || IsPaused) return null;
        if (ownClass?.Limits is not { HoldPermits: null } limits) return null;
        if (limits.RateLimit is not { } rate) return NoSlot;
        return Room.HasBacklog(ownClass) ? CallTurn.Explain(rate) : null;
    }

    /// <summary>Returns the lock that the job has yet to claim. If its key cannot be made, the next attempt reports that.</summary>
    private string? FindLock(DecisionContext context, SagaState job)
    {
        if (SagaHolds.Live(job).Any()) return null;
        if (ownClass is null) return context.Saga?.Job?.Place?.Lock;
        if (ownClass.Limits.HoldPermits is null) return null;

        var step = SagaPath.IndexOf(ownClass.Blueprint.Plan, JobPlan.HoldStep);
        var call = new StepCall(id, ownClass.Blueprint, job, new SagaAttempt(step, Undo: false, 1, InDoubt: false), context.Now.Utc);
        return StepCommands.Make(call, out var command) is null ? command.Key : null;
    }

    /// <summary>The permit of a pull can have expired, and a retry has none.</summary>
    private async Task<StepPermit?> FindPermitAsync(
        StepRateLimit rate, StepPermit? pulled, DateTimeOffset since, CancellationToken interrupted)
    {
        if (pulled is { IsValid: true }) return pulled;
        pulled?.Dispose();
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        waiting.CancelAfter(Patience);
        return await silo.Permits.Of(rate).TakeAsync(since, waiting.Token);
    }

    private JobTicket? Detach()
    {
        var ticket = _ticket;
        _ticket = null;
        return ticket;
    }

    private void Rest(SagaState? job, JobTicket? ticket)
    {
        if (ticket is not null) Room.Close(ticket);
        if (!_isDriving && JobStates.IsWaiting(job)) onQueued();
    }
}

using System.Diagnostics;
using Actors.Attempts;
using Actors.Erasure;
using Actors.Leases;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// Executes a saga: does the action that the last decision has named, until a decision names none. Each decision is durable before the
/// driver acts on it. It runs on the scheduler of the saga's grain.
/// </summary>
internal sealed class SagaDriver(
    RecordKey key,
    SagaCommitter committer,
    SagaRegistry registry,
    ISagaHost host,
    StepSender sender,
    SagaLog log,
    LegacyStepReceipts legacyReceipts = default,
    DutyRunner? duties = null)
    : IDisposable
{
    private readonly RoundRunner _rounds = new(key, committer, host, sender, log, legacyReceipts);
    private readonly HandOvers _handOvers = new(committer, sender.Drain, log);
    private readonly SuspectTurn _suspect = new(committer, sender.Limits?.Suspects);
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task _run = Task.CompletedTask;
    private TaskCompletionSource? _budgeted;
    private CancellationTokenSource? _delay;
    private long _reportedVersion;
    private bool _hasChanged;
    private bool _isWaking;
    private bool _isBackground;

    internal Task Running => _run;

    /// <summary>Completes when this activation sees that the saga has ended.</summary>
    internal Task Ended => _ended.Task;

    private StepDrain? Drain => sender.Drain;

    /// <summary>Begins to execute the saga, or reacts to a change if it already does. Call it after the write of the change.</summary>
    /// <param name="isBackground">Whether a sweeper has woken the saga, and nothing else limits how many of them run.</param>
    internal void Drive(bool isBackground = false)
    {
        _isBackground = isBackground;
        _hasChanged = true;
        EndWaits();
        CompleteIfEnded(committer.Saga);
        _ = duties?.RunAsync();
        if (_run.IsCompleted && !_stopping.IsCancellationRequested) _run = RunAsync();
    }

    /// <summary>Reacts to a signal that was stored. If it ends the current step, that step's request stops waiting for a slot.</summary>
    internal void OnSignal(string name)
    {
        if (committer.Saga is not { Direction: SagaDirection.Forward, Step: not null } saga) return;
        if (registry.PlanOf(saga)?.Steps[saga.Cursor].Until == name) committer.Round.Interrupt();
    }

    /// <summary>Commits a decision that can make the saga stuck, and then ends the driver's waits. Returns its refusal, or null.</summary>
    internal async Task<Refusal?> HaltAsync(Func<DecisionContext, SagaDecision> decide)
    {
        var reply = await committer.CommitOrConfirmAsync(decide);
        if (!reply.HasWritten) return reply.Refusal;

        EndWaits();
        if (_run.IsCompleted) OnStopped(committer.Saga!);
        return null;
    }

    /// <summary>
    /// Stores the notice of a child or a lock, and wakes the saga if it has slept until then. Returns when that is durable.
    /// </summary>
    internal async Task NotifyAsync()
    {
        var wasAsleep = false;
        var reply = await committer.CommitOrConfirmAsync(context =>
        {
            wasAsleep = context.Saga is { } saga && saga.AwaitsNotice();
            return SagaNews.Notify(context);
        });
        if (reply.HasWritten && wasAsleep) Drive();
    }

    /// <summary>
    /// Reacts to the saga's due time. A saga that has ended is deleted after its retention. One that this activation executes only gets a
    /// new due time, unless its deadline has passed. Any other is taken over.
    /// </summary>
    internal async Task WakeAsync()
    {
        if (_isWaking) return;
        _isWaking = true;
        try
        {
            var saga = committer.Saga;
            await (saga.Phase() switch
            {
                SagaPhase.Absent or SagaPhase.Stuck => Task.CompletedTask,
                SagaPhase.Ended => ExpireAsync(saga!),
                _ when !_run.IsCompleted && !saga!.IsLate(committer.Now) => committer.CommitAsync(SagaMachine.Renew),
                _ when _run.IsCompleted && _handOvers.TryLeaveToOthers() => Task.CompletedTask,
                _ => TakeOverAsync(saga!),
            });
        }
        finally
        {
            _isWaking = false;
            if (_run.IsCompleted) _suspect.Leave();
        }

        // The sweeper waits with the saga. Otherwise it would load a backlog faster than the budget lets it run.
        if (_budgeted is { } budgeted) await budgeted.Task;
    }

    /// <summary>Continues or moves a saga that was handed over, or whose process is dead, because a caller now waits for it.</summary>
    internal async Task WakeForCallerAsync()
    {
        if (committer.Now.IsPaused || committer.Saga is not { } saga) return;

        var isHandedOver = saga.Phase() == SagaPhase.HandedOver;
        if (isHandedOver && Drain is { HasBegun: true })
        {
            await _run;
            await WakeAsync();
            return;
        }

        // The caller does not wait for the saga's turn. If the write fails, the activation ends, and a sweeper tries again.
        var isOrphaned = saga.Phase().HasDriver() && host.HasEnded(saga.Driver!);
        if (_run.IsCompleted && (isHandedOver || isOrphaned)) WakeAsync().Ignore();
    }

    /// <summary>Signals the tokens of the current calls, and ends the driver. It can be called on any thread.</summary>
    internal void Signal() => _stopping.CancelInBackground(log.Logger);

    /// <summary>Stops waiting for the current calls, and hands the saga over to the next activation.</summary>
    internal async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _run;
        await _handOvers.AtEndAsync();
    }

    public void Dispose()
    {
        _suspect.Dispose();
        _stopping.Dispose();
    }

    /// <summary>Ends the delay before the next attempt and the waits for slots, so that the driver looks at the saga again.</summary>
    private void EndWaits()
    {
        _delay?.Cancel();
        committer.Round.Interrupt();
    }

    private async Task ExpireAsync(SagaState saga)
    {
        if (SagaDuties.Any(saga)) return;
        if (duties is not null && await duties.IsNeededByParentAsync(_stopping.Token))
        {
            await committer.CommitAsync(SagaMachine.KeepForParent);
            return;
        }

        // If this build lacks the saga's own steps, the nearest version of its definition tells the retention.
        var blueprint = registry.BlueprintOf(saga)
            ?? registry.Find(saga.Definition, saga.DefinitionVersion)
            ?? registry.Newest(saga.Definition);
        var plan = blueprint?.Plan;
        var reply = await committer.CommitAsync(
            context => SagaTraces.AddTo(SagaMachine.Expire(context with { KnownPlan = plan }), context.Image, plan, key.Key));
        if (reply is { HasWritten: true, Image.Exists: false }) host.Deactivate();
    }

    private async Task TakeOverAsync(SagaState before)
    {
        if (registry.PlanOf(before) is not { } plan)
        {
            await AwaitBuildAsync(before);
            return;
        }

        var driverEnded = before.Driver is { } driver && host.HasEnded(driver);
        var isSetAside = !await _suspect.TryEnterAsync(before, driverEnded);

        // An operator or a notice can have acted while a suspect waited. Waiting on needs no write.
        if (!ReferenceEquals(before, committer.Saga)) return;
        if (isSetAside && !driverEnded) return;

        var reply = await committer.CommitAsync(
            context => SagaMachine.TakeOver(context with { KnownPlan = plan }, driverEnded, isSetAside));
        if (driverEnded) SagaInstruments.TakenOver(before.Definition);
        if (_suspect.HasSeat && reply.Action is SagaAction.Call) log.Suspected(reply.Image.State!);

        var phase = reply.Image.State.Phase();
        _ = duties?.RunAsync();
        if (phase == SagaPhase.Stuck) OnStopped(reply.Image.State!);
        else if (reply.Action is not SagaAction.None || phase == SagaPhase.Ended) Drive(isBackground: true);
    }

    /// <summary>Leaves a saga whose steps this build lacks to a silo with another build.</summary>
    private async Task AwaitBuildAsync(SagaState saga)
    {
        var why = registry.ExplainMissing(saga);
        var reply = await committer.CommitAsync(context => SagaMachine.AwaitBuild(context, why));
        if (reply.Action is SagaAction.AwaitBuild) await LeaveAsync(why);
    }

    /// <summary>Ends the activation. The next one can be on a silo whose build can execute the saga.</summary>
    private async Task LeaveAsync(CallOutcome.Failed why)
    {
        log.Waiting(why);

        // Every activation of this build ends here, so none would be left to release a lock.
        if (duties is not null) await duties.RunAsync();
        host.Deactivate();
    }

    private async Task RunAsync()
    {
        // The saga's further steps are its own work, and not that of the caller who has started or retried it.
        default(CalledBy).Enter();
        SagaTrace.Leave();
        try
        {
            do
            {
                _hasChanged = false;
                var saga = committer.Saga!;
                saga.Context.Enter();
                if (registry.BlueprintOf(saga) is not { } blueprint)
                {
                    await AwaitBuildAsync(saga);
                    return;
                }

                await ExecuteActionsAsync(blueprint);
            }
            while (_hasChanged);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The activation or the silo ends. The next activation repeats the call under its request id.
            await _handOvers.AfterInterruptionAsync();
        }
        catch (RecordFaultException exception)
        {
            // A storage error or a fence says nothing about the step. A sweeper finds the saga, and its record says where to continue.
            log.Interrupted(exception);
        }
        catch (Exception exception)
        {
            log.Broken(exception);
            host.Deactivate();
        }
        finally
        {
            _suspect.Leave();
            Drain?.EndRound(duties?.Running);
        }
    }

    private async Task ExecuteActionsAsync(SagaBlueprint blueprint)
    {
        var reply = await FindNextAsync(blueprint.Plan);
        while (reply.Action is SagaAction.Call or SagaAction.Delay)
        {
            _stopping.Token.ThrowIfCancellationRequested();

            // After a hand-over, the record says that no call is in progress. A take-over must change that first.
            var saga = reply.Image.State!;
            if (!saga.Phase().HasDriver()) return;
            if (committer.Now.IsPaused)
            {
                // The saga stays due, so the first sweep after the store's pause continues it.
                await committer.CommitAsync(SagaMachine.HandOver);
                return;
            }

            if (reply.Action is SagaAction.Call && _handOvers.IsHeldBack(saga, blueprint.Plan))
            {
                await _handOvers.BeforeRoundAsync();
                return;
            }

            reply = reply.Action switch
            {
                // An operator has acted during the commit of the last decision.
                _ when committer.Saga?.Version != saga.Version => await FindNextAsync(blueprint.Plan),
                SagaAction.Call when _isBackground && sender.Limits is { } limits => await CallInBackgroundAsync(blueprint, limits),
                SagaAction.Call call => await _rounds.RunAsync(blueprint, saga, call.Attempt, _stopping.Token),
                SagaAction.Delay delay => await DelayAsync(blueprint.Plan, delay.For),
                _ => throw new UnreachableException($"Unknown action {reply.Action}."),
            };
            var discharging = duties?.RunAsync();
            Drain?.EndRound(discharging);
            _suspect.LeaveIfCleared();
        }

        if (reply.Action is SagaAction.AwaitBuild wait) await LeaveAsync(wait.Why);
        if (reply.Image.State is { } stopped) OnStopped(stopped);
    }

    /// <summary>Returns the next action for the saga as it is now, when that state is durable.</summary>
    private Task<MachineReply> FindNextAsync(SagaPlan plan)
        => committer.CommitAsync(context => SagaMachine.FindNext(context with { KnownPlan = plan }));

    /// <summary>Waits for the silo's budget of background work, and then runs the round that the saga is at by then.</summary>
    private async Task<MachineReply> CallInBackgroundAsync(SagaBlueprint blueprint, SagaLimits limits)
    {
        using var permit = await EnterBudgetAsync(limits);
        var reply = await FindNextAsync(blueprint.Plan);
        if (reply.Action is not SagaAction.Call call) return reply;
        return await _rounds.RunAsync(blueprint, reply.Image.State!, call.Attempt, _stopping.Token);
    }

    private async Task<IDisposable> EnterBudgetAsync(SagaLimits limits)
    {
        var budgeted = _budgeted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            return await limits.EnterBackgroundAsync(_stopping.Token);
        }
        finally
        {
            _budgeted = null;
            budgeted.SetResult();
        }
    }

    private async Task<MachineReply> DelayAsync(SagaPlan plan, TimeSpan delay)
    {
        using (var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token))
        {
            _delay = ending;
            await Task.Delay(delay, sender.Time, ending.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _delay = null;
        }

        _stopping.Token.ThrowIfCancellationRequested();
        return await FindNextAsync(plan);
    }

    /// <summary>Counts and logs a saga that has ended, is paused or is stuck. The driver can find the same stop more than once.</summary>
    private void OnStopped(SagaState saga)
    {
        CompleteIfEnded(saga);
        var phase = saga.Phase();
        if (phase.ContinuesByItself() || saga.Version == _reportedVersion) return;

        _reportedVersion = saga.Version;
        SagaInstruments.Stopped(saga.Definition, saga.Status);
        if (phase == SagaPhase.Stuck) log.Stuck(saga);
    }

    private void CompleteIfEnded(SagaState? saga)
    {
        if (saga.Phase() == SagaPhase.Ended) _ended.TrySetResult();
    }
}

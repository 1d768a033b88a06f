using System.Diagnostics;
using Actors.Erasure;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>
/// Executes a saga: asks the machine for the next action, does it, and passes the outcome to the machine, until nothing is left to do. Each
/// decision of the machine is durable before the driver acts on it. Runs on the scheduler of its grain.
/// </summary>
internal sealed partial class SagaDriver(
    RecordKey key,
    RecordCell<SagaState> cell,
    SagaRegistry registry,
    ISagaHost host,
    SagaOptions options,
    TimeProvider time,
    ILogger logger,
    LegacyStepReceipts legacyReceipts = default,
    SagaLimits? limits = null,
    DutyRunner? duties = null)
    : IDisposable
{
    private readonly SagaWrites _writes = new(key.Key, registry);
    private readonly RoundRunner _rounds = new(
        key, cell, new SagaWrites(key.Key, registry), host, options, SenderOf(cell, host, time, limits, new(key, logger)),
        time, logger, legacyReceipts);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task _run = Task.CompletedTask;
    private CancellationTokenSource? _delay;
    private MachineReply? _opened;
    private bool _hasChanged;
    private bool _hasDriven;
    private bool _isWaking;
    private bool _isBackground;

    /// <summary>Completes when this activation sees that the saga has ended.</summary>
    internal Task Ended => _ended.Task;

    internal Task Running => _run;

    /// <summary>Surrounds a decision that can open a round for this driver.</summary>
    internal Func<RecordImage<SagaState>, Moment, SagaDecision> Opening(Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
        => (image, now) =>
        {
            var decision = _writes.Of(decide)(image, now);
            if (_run.IsCompleted && decision is { Writes: true, Reply.Action: SagaAction.Call }) _opened ??= decision.Reply;
            return decision;
        };

    /// <summary>Begins to execute the saga, or reacts to a change if it already does. Call it after the write of the change.</summary>
    /// <param name="isBackground">Whether the saga was woken, so that no caller waits for it.</param>
    internal void Drive(bool isBackground = false)
    {
        _isBackground = isBackground;
        _hasChanged = true;
        _hasDriven = true;
        _delay?.Cancel();
        _rounds.Interrupt();
        CompleteIfEnded(cell.Image.State);
        _ = duties?.RunAsync();
        if (_run.IsCompleted && !_stopping.IsCancellationRequested) _run = RunAsync();
    }

    /// <summary>A signal was stored. If it ends the current step, a request that waits for its turn need wait no longer.</summary>
    internal void OnSignal(string name)
    {
        if (cell.Image.State is not { Direction: SagaDirection.Forward, Step: not null } saga) return;
        if (registry.PlanOf(saga)?.Steps[saga.Cursor].Until == name) _rounds.Interrupt();
    }

    /// <summary>
    /// Commits a decision that can make the saga stuck, and returns its refusal. Requests that wait for their turn or their delay are not
    /// sent after it.
    /// </summary>
    internal async Task<Refusal?> HaltAsync(Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
    {
        var decision = await CommitOrConfirmAsync(decide);
        if (!decision.Writes) return decision.Reply.Refusal;

        _delay?.Cancel();
        _rounds.Interrupt();
        if (_run.IsCompleted) OnStopped(cell.Image.State!);
        return null;
    }

    /// <summary>A child or a lock has news. Returns when the saga is sure to ask for it.</summary>
    internal async Task NotifyAsync()
    {
        var wasAsleep = false;
        var decision = await CommitOrConfirmAsync((image, now) =>
        {
            wasAsleep = image.State is { } saga && saga.AwaitsNotice();
            return SagaNews.Notify(image, registry.PlanOf(image.State), options, host.Process, now);
        });
        if (decision.Writes && wasAsleep) Drive();
    }

    /// <summary>The saga is due: continues it, or moves its due time if this activation already executes it.</summary>
    internal async Task WakeAsync()
    {
        if (_isWaking) return;
        _isWaking = true;
        try
        {
            var saga = cell.Image.State;
            await (saga.Phase() switch
            {
                SagaPhase.Absent or SagaPhase.Stuck => Task.CompletedTask,
                SagaPhase.Ended => ExpireAsync(saga!),
                _ when !_run.IsCompleted && !saga!.IsLate(cell.Now) => cell.ExecuteAsync((image, _) => SagaMachine.Renew(image, options)),
                _ => TakeOverAsync(saga!),
            });
        }
        finally
        {
            _isWaking = false;
        }
    }

    /// <summary>Stops after the current call, and hands the saga over to the next activation.</summary>
    internal async Task StopAsync()
    {
        if (_stopping.IsCancellationRequested) return;
        await _stopping.CancelAsync();
        await _run;
        try
        {
            // A cancellation or a pause during the round has counted these as in doubt.
            if (_rounds.Unsent is [_, ..] unsent) await _rounds.WithdrawAsync(registry.PlanOf(cell.Image.State)!, unsent);
            await cell.ExecuteAsync((image, _) => HandOver(image));
        }
        catch (RecordFaultException exception)
        {
            LogHandOverFailed(exception, key);
        }
    }

    public void Dispose() => _stopping.Dispose();

    /// <summary>The repeat of a step in doubt is wanted as long as its undo is.</summary>
    private static StepSender SenderOf(RecordCell<SagaState> cell, ISagaHost host, TimeProvider time, SagaLimits? limits, SagaLog log)
        => new(host, time, limits)
        {
            OnLateException = log.ThrewLate,
            IsWanted = call => SagaRounds.IsWanted(cell.Image.State, call.Blueprint.Plan, call.Attempt with { Undo = !call.IsForward })
                && SagaHolds.FindMissing(cell.Image.State!, call.Blueprint.Plan, cell.Image.Epoch) is null,
        };

    /// <summary>A decision that writes nothing rests on memory alone, so the store must confirm it.</summary>
    private async Task<SagaDecision> CommitOrConfirmAsync(Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
    {
        SagaDecision decision = default;
        await cell.ExecuteAsync(Opening((image, now) => decision = decide(image, now)));
        if (!decision.Writes) await cell.ConfirmAsync();
        return decision;
    }

    private SagaDecision HandOver(RecordImage<SagaState> image)
    {
        // An activation that has only read the saga does not know what another one has sent.
        if (!_hasDriven || registry.PlanOf(image.State) is not { } plan) return SagaMachine.HandOver(image);
        if (!_rounds.HasUnstoredCalls) return SagaMachine.HandOver(image, mayHaveCalled: false);
        return SagaMachine.HandOver(image, plan, _rounds.Unsent);
    }

    private async Task ExpireAsync(SagaState saga)
    {
        if (SagaDuties.Any(saga)) return;
        if (duties is not null && await duties.IsNeededByParentAsync(_stopping.Token))
        {
            await cell.ExecuteAsync((image, _) => SagaMachine.KeepForParent(image));
            return;
        }

        // If the saga's own steps are gone, the nearest version tells the retention.
        var blueprint = registry.BlueprintOf(saga)
            ?? registry.Find(saga.Definition, saga.DefinitionVersion)
            ?? registry.Newest(saga.Definition);
        var plan = blueprint?.Plan;
        var isDeleted = await cell.ExecuteAsync(
            (image, now) => SagaTraces.AddTo(SagaMachine.Expire(image, plan, now), image, plan, key.Key));
        if (isDeleted) host.Deactivate();
    }

    private async Task TakeOverAsync(SagaState before)
    {
        if (registry.PlanOf(before) is not { } plan)
        {
            await _rounds.AwaitBuildAsync(registry.ExplainMissing(before));
            return;
        }

        var driverEnded = before.Driver is { } driver && host.HasEnded(driver);
        var reply = await cell.ExecuteAsync(
            Opening((image, now) => SagaMachine.TakeOver(image, plan, options, host.Process, driverEnded, now)));
        if (driverEnded) SagaInstruments.TakenOver(before.Definition);

        var phase = reply.Image.State.Phase();
        _ = duties?.RunAsync();
        if (phase == SagaPhase.Stuck) OnStopped(reply.Image.State!);
        else if (reply.Action is not SagaAction.None || phase == SagaPhase.Ended) Drive(isBackground: true);
    }

    private async Task RunAsync()
    {
        // The caller who has started or retried the saga does not cause its progress.
        default(CalledBy).Enter();
        SagaTrace.Leave();
        try
        {
            do
            {
                _hasChanged = false;
                var saga = cell.Image.State!;
                if (registry.BlueprintOf(saga) is not { } blueprint)
                {
                    await _rounds.AwaitBuildAsync(registry.ExplainMissing(saga));
                    return;
                }

                await ExecuteActionsAsync(blueprint);
            }
            while (_hasChanged);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The activation ends. The next one repeats the call under its request id.
        }
        catch (RecordFaultException exception)
        {
            // A storage error or a fence says nothing about the step. A sweeper finds the saga, and its record says where to continue.
            LogFault(exception, key);
        }
        catch (Exception exception)
        {
            LogBroken(exception, key);
            host.Deactivate();
        }
    }

    private async Task ExecuteActionsAsync(SagaBlueprint blueprint)
    {
        var plan = blueprint.Plan;
        var reply = await BeginAsync(plan);
        while (reply.Action is not SagaAction.None)
        {
            _stopping.Token.ThrowIfCancellationRequested();

            // After a hand-over, the record says that no call is in progress. A take-over must change that first.
            if (!reply.Image.State.Phase().HasDriver()) return;
            if (cell.Now.IsPaused)
            {
                // The saga stays due, so the first sweep after the store's pause continues it.
                await cell.ExecuteAsync((image, _) => SagaMachine.HandOver(image, _rounds.HasUnstoredCalls));
                return;
            }

            var current = reply.Image.State!;
            reply = reply.Action switch
            {
                SagaAction.Call call when _isBackground && limits is not null => await CallInTurnAsync(blueprint, current, call.Attempt),
                SagaAction.Call call => await _rounds.RunAsync(blueprint, current, call.Attempt, _stopping.Token),
                SagaAction.Delay delay => await DelayAsync(plan, current, delay),
                _ => throw new UnreachableException($"Unknown action {reply.Action}."),
            };
            _ = duties?.RunAsync();
        }

        if (reply.Image.State is { } saga) OnStopped(saga);
    }

    /// <summary>A cancellation can come during the commit that opens the first round. That round was then never sent.</summary>
    private Task<MachineReply> BeginAsync(SagaPlan plan)
    {
        (var opened, _opened) = (_opened, null);
        if (opened is { Action: SagaAction.Call call } && !SagaRounds.IsAwaited(cell.Image.State, plan, call.Attempt))
        {
            return _rounds.WithdrawAsync(plan, SagaRounds.AttemptsOf(opened.Image.State!, plan, call.Attempt));
        }

        return cell.ExecuteAsync((image, _) => SagaDecisions.Keep(image, SagaRounds.Next(image.State, plan)));
    }

    private async Task<MachineReply> CallInTurnAsync(SagaBlueprint blueprint, SagaState saga, SagaAttempt attempt)
    {
        using var turn = await limits!.EnterBackgroundAsync(_stopping.Token);

        // An operator may have acted while the saga waited for its turn.
        var reply = await ResumeAsync(blueprint.Plan, saga, attempt);
        if (reply.Action is not SagaAction.Call call) return reply;
        return await _rounds.RunAsync(blueprint, reply.Image.State!, call.Attempt, _stopping.Token);
    }

    private async Task<MachineReply> DelayAsync(SagaPlan plan, SagaState saga, SagaAction.Delay delay)
    {
        using (var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token))
        {
            _delay = ending;
            await Task.Delay(delay.For, time, ending.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _delay = null;
        }

        _stopping.Token.ThrowIfCancellationRequested();
        return await ResumeAsync(plan, saga, delay.Then);
    }

    private Task<MachineReply> ResumeAsync(SagaPlan plan, SagaState before, SagaAttempt planned)
    {
        var hasMovedOn = !SagaRounds.IsAwaited(cell.Image.State, plan, planned);
        if (hasMovedOn) return _rounds.WithdrawAsync(plan, SagaRounds.AttemptsOf(before, plan, planned));
        return cell.ExecuteAsync((image, _) => SagaDecisions.Keep(image, SagaRounds.Resume(image.State, plan, planned)));
    }

    private void OnStopped(SagaState saga)
    {
        CompleteIfEnded(saga);
        var phase = saga.Phase();
        if (phase.ContinuesByItself()) return;

        SagaInstruments.Stopped(saga.Definition, saga.Status);
        if (phase == SagaPhase.Stuck) LogStuck(saga);
    }

    private void CompleteIfEnded(SagaState? saga)
    {
        if (saga.Phase() == SagaPhase.Ended) _ended.TrySetResult();
    }

    private void LogStuck(SagaState saga)
    {
        var error = saga.LastError;
        LogStuck(key, saga.Step ?? "", error?.Code ?? "", error?.Detail ?? "");
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' is stuck at step '{Step}' ({Code}): {Detail} An operator must retry, cancel or terminate it.")]
    private partial void LogStuck(RecordKey key, string step, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}' is no longer executed by this activation. Another activation will continue it.")]
    private partial void LogFault(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}' could not be handed over. Another activation will continue it when its lease has expired.")]
    private partial void LogHandOverFailed(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Saga '{Key}' failed with an unexpected error. Another activation will continue it when its lease has expired.")]
    private partial void LogBroken(Exception exception, RecordKey key);
}

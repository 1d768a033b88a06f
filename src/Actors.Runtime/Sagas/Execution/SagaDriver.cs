using System.Diagnostics;
using Actors.Commands;
using Actors.Records;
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
    SagaLimits? limits = null)
    : IDisposable
{
    private readonly SagaCalls _calls = new(new StepSender(host, time), legacyReceipts, limits);
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task _run = Task.CompletedTask;
    private CancellationTokenSource? _wait;
    private bool _hasChanged;
    private bool _isWaking;
    private bool _isBackground;

    /// <summary>Completes when this activation sees that the saga has ended.</summary>
    internal Task Ended => _ended.Task;

    internal Task Running => _run;

    /// <summary>Begins to execute the saga, or reacts to a change if it already does. Call it after the write of the change.</summary>
    /// <param name="isBackground">Whether the saga was woken, so that no caller waits for it.</param>
    internal void Drive(bool isBackground = false)
    {
        _isBackground = isBackground;
        _hasChanged = true;
        _wait?.Cancel();
        CompleteIfEnded(cell.Image.State);
        if (_run.IsCompleted && !_stopping.IsCancellationRequested) _run = RunAsync();
    }

    /// <summary>The saga is due: continues it, or moves its due time if this activation already executes it.</summary>
    internal async Task WakeAsync()
    {
        if (_isWaking || cell.Image.State is not { } state || state.Status == SagaStatus.Stuck) return;
        _isWaking = true;
        try
        {
            if (state.IsFinal())
            {
                var plan = (registry.Of(state).Blueprint ?? registry.Find(state.Definition, state.DefinitionVersion) ?? registry.Newest(state.Definition))?.Plan;
                if (await cell.ExecuteAsync((image, now) => SagaMachine.Expire(image, plan, now))) host.Deactivate();
            }
            else if (!_run.IsCompleted && !(state.DeadlineAt <= cell.Now.Utc))
            {
                await cell.ExecuteAsync((image, _) => SagaMachine.Renew(image, options));
            }
            else if (registry.Of(state) is { Blueprint: { } blueprint })
            {
                await TakeOverAsync(blueprint, state);
            }
            else
            {
                await WaitAsync(registry.Of(state).Why);
            }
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
            await cell.ExecuteAsync((image, _) => SagaMachine.HandOver(image));
        }
        catch (RecordFaultException exception)
        {
            LogHandOverFailed(exception, key);
        }
    }

    public void Dispose() => _stopping.Dispose();

    private async Task TakeOverAsync(SagaBlueprint blueprint, SagaState before)
    {
        var driverEnded = before.Driver is { } driver && host.HasEnded(driver);
        var outcome = await cell.ExecuteAsync((image, now) => SagaMachine.TakeOver(image, blueprint.Plan, options, host.Process, driverEnded, now));
        if (driverEnded) SagaInstruments.TakenOver(before.Definition);
        if (outcome.Image.State is { Status: SagaStatus.Stuck } stuck) OnStopped(stuck);
        else if (outcome.Action is not SagaAction.None || outcome.Image.State!.IsFinal()) Drive(isBackground: true);
    }

    private async Task<SagaOutcome> WaitAsync(SagaFailure why)
    {
        var outcome = await cell.ExecuteAsync((image, _) => SagaMachine.Wait(image, why.Code, why.Detail, options));
        LogWaiting(key, why.Code, why.Detail);

        // Another silo may have the build that can execute the saga, and the next activation may be there.
        if (outcome.Image.State?.Status == SagaStatus.Waiting) host.Deactivate();
        return outcome;
    }

    private async Task RunAsync()
    {
        // The caller who has started or retried the saga does not cause its progress.
        default(CalledBy).Enter();
        try
        {
            do
            {
                _hasChanged = false;
                if (registry.Of(cell.Image.State!) is not { Blueprint: { } blueprint })
                {
                    await WaitAsync(registry.Of(cell.Image.State!).Why);
                    return;
                }

                await ExecuteStepsAsync(blueprint);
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

    private async Task ExecuteStepsAsync(SagaBlueprint blueprint)
    {
        var plan = blueprint.Plan;
        var outcome = await cell.ExecuteAsync((image, _) => SagaDecisions.Keep(image, SagaPath.Next(image.State, plan)));
        while (outcome.Action is not SagaAction.None)
        {
            _stopping.Token.ThrowIfCancellationRequested();

            // After a hand-over, the record says that no call is in progress. A take-over must change that first.
            if (outcome.Image.State!.Driver is null) return;
            if (cell.Now.IsPaused)
            {
                // The saga stays due, so the first sweep after the pause continues it.
                var isUnsent = outcome.Action is SagaAction.Call { Attempt.InDoubt: false };
                await cell.ExecuteAsync((image, _) => SagaMachine.HandOver(image, mayHaveCalled: !isUnsent));
                return;
            }

            outcome = outcome.Action switch
            {
                SagaAction.Call call when _isBackground && limits is not null => await CallInTurnAsync(blueprint, call.Attempt),
                SagaAction.Call call => await CallAsync(blueprint, outcome.Image.State!, call.Attempt),
                SagaAction.Delay delay => await DelayAsync(plan, delay),
                _ => throw new InvalidOperationException($"Unknown action {outcome.Action}."),
            };
        }

        if (outcome.Image.State is { } state) OnStopped(state);
    }

    private async Task<SagaOutcome> CallInTurnAsync(SagaBlueprint blueprint, SagaAttempt attempt)
    {
        using var turn = await limits!.Budget.EnterAsync(_stopping.Token);

        // An operator may have acted while the saga waited for its turn.
        var outcome = await cell.ExecuteAsync(
            (image, _) => SagaDecisions.Keep(image, SagaPath.Resume(image.State, blueprint.Plan, attempt)));
        return outcome.Action is SagaAction.Call call ? await CallAsync(blueprint, outcome.Image.State!, call.Attempt) : outcome;
    }

    private async Task<FinishedCall[]> AttemptAllAsync(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, BatchReplies? batch)
    {
        var attempts = attempt switch
        {
            { Item: not null } => SagaLoops.Attempts(state, attempt),
            { Undo: true } => [attempt],
            _ => SagaPath.Open(state, blueprint.Plan).Select(step => attempt with { Step = step }),
        };
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        _wait = interrupted;
        _calls.Services.Interrupted = interrupted.Token;
        try
        {
            return await Task.WhenAll(attempts.Select(one => AttemptAsync(blueprint, state, one, batch)));
        }
        finally
        {
            _wait = null;
        }
    }

    private async Task<SagaOutcome> CallAsync(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt)
    {
        var plan = blueprint.Plan;
        var needsList = plan.Steps[attempt.Step].Parallelism is not null && attempt.Item is null;
        if (needsList) return await StartLoopAsync(blueprint, state, attempt);
        var batch = attempt.Item is null ? null : new BatchReplies(state.BytesLeft());
        var calls = await AttemptAllAsync(blueprint, state, attempt, batch);
        try
        {
            return await StoreAsync(plan, calls, batch);
        }
        finally
        {
            foreach (var call in calls) call.Span?.Dispose();
        }
    }

    private Task<SagaOutcome> StartLoopAsync(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt)
    {
        var plan = blueprint.Plan;
        return StepCommands.MakeList(new StepCall(key.Key, blueprint, state, attempt, cell.Now.Utc), out var items) is { } failure
            ? StoreAsync(plan, [new FinishedCall(attempt, Reply: null, failure, Span: null)], batch: null)
            : StoreAsync(plan, attempt, (image, now) => SagaLoopMachine.Start(image, plan, attempt, items, now));
    }

    private async Task<SagaOutcome> StoreAsync(SagaPlan plan, FinishedCall[] calls, BatchReplies? batch)
    {
        SagaOutcome? outcome = null;
        List<FailedAttempt> failed = [];
        foreach (var (one, reply, failure, span) in calls)
        {
            // The commit and the log line belong to the span of their step.
            if (span is not null) Activity.Current = span;
            if (reply is not null)
            {
                if (batch is not null) continue;
                outcome = await StoreAsync(plan, one, (image, now) => SagaStepMachine.Done(image, plan, one, reply, now));
                continue;
            }

            failed.Add(new FailedAttempt(one, failure));
            if (failure.AwaitsBuild) continue;
            LogAttemptFailed(key, one.NameOf(plan.Steps[one.Step]), one.Undo, one.Number, failure.Code, failure.Detail);
        }

        if (batch is not null)
        {
            var items = batch.ToList();
            outcome = await StoreAsync(plan, calls[0].Attempt, (image, now) => SagaLoopMachine.Record(image, plan, items, failed, now));
        }

        if (failed.Count == 0) return outcome!;
        if (failed.Find(one => one.Failure.AwaitsBuild) is { } unknown) return await WaitAsync(unknown.Failure);
        var jitter = Random.Shared.NextDouble();
        return await StoreAsync(plan, failed[0].Attempt, (image, now) => SagaStepMachine.Failed(image, plan, failed, jitter, now));
    }

    private async Task<FinishedCall> AttemptAsync(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, BatchReplies? batch)
    {
        var step = blueprint.Plan.Steps[attempt.Step];
        if (legacyReceipts.IsUnprotected(state, step, attempt, cell.Now.Utc)) LogReceiptExpired(key, step.Name);
        var span = SagaTrace.StartStep(key.Key, state, step.Name, attempt);
        using var interrupted = span is null ? default : _stopping.Token.Register(span.Dispose);
        var started = time.GetTimestamp();
        var (reply, failure) = await _calls.AttemptAsync(new StepCall(key.Key, blueprint, state, attempt, cell.Now.Utc), _stopping.Token);
        _stopping.Token.ThrowIfCancellationRequested();
        SagaTrace.End(span, reply is null ? failure : null);
        SagaInstruments.Called(state.Definition, reply is null ? failure : null, time.GetElapsedTime(started));
        if (failure.Retryable) SagaInstruments.Postponed(state.Definition, cell.Now.Utc - state.UpdatedAt);
        if (batch is not null && reply is not null) reply = batch.Add(attempt, reply);
        return new FinishedCall(attempt, reply, failure, span);
    }

    private async Task<SagaOutcome> StoreAsync(SagaPlan plan, SagaAttempt attempt, Func<RecordImage<SagaState>, Moment, Decision<SagaState, SagaOutcome>> decide)
    {
        try
        {
            return await cell.ExecuteAsync(decide);
        }
        catch (RecordTooLargeException exception)
        {
            var error = new SagaError(plan.Steps[attempt.Step].Name, SagaErrorCodes.TooLarge, $"The result of the step cannot be stored: {exception.Message}");
            return await cell.ExecuteAsync((image, now) => SagaMachine.Stop(image, error, now));
        }
    }

    private async Task<SagaOutcome> DelayAsync(SagaPlan plan, SagaAction.Delay delay)
    {
        using (var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token))
        {
            _wait = ending;
            await Task.Delay(delay.For, time, ending.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _wait = null;
        }

        _stopping.Token.ThrowIfCancellationRequested();
        return await cell.ExecuteAsync((image, _) => SagaDecisions.Keep(image, SagaPath.Resume(image.State, plan, delay.Then)));
    }

    private void OnStopped(SagaState state)
    {
        CompleteIfEnded(state);
        if (state.Status is SagaStatus.Running or SagaStatus.Compensating or SagaStatus.Waiting) return;
        SagaInstruments.Stopped(state.Definition, state.Status);
        if (state.Status == SagaStatus.Stuck) LogStuck(key, state.Step ?? "", state.LastError?.Code ?? "", state.LastError?.Detail ?? "");
    }

    private void CompleteIfEnded(SagaState? state)
    {
        if (state is not null && state.IsFinal()) _ended.TrySetResult();
    }

    /// <summary>An attempt with its reply or failure. Its span stays open until that is stored.</summary>
    private sealed record FinishedCall(SagaAttempt Attempt, CommandReply.Done? Reply, SagaFailure Failure, Activity? Span);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is stuck at step '{Step}' ({Code}): {Detail} An operator must retry, cancel or terminate it.")]
    private partial void LogStuck(RecordKey key, string step, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' continues at step '{Step}', whose receipt from before the upgrade may have expired. "
            + "The step or its undo may take effect twice, or the undo not at all. Check the step's target.")]
    private partial void LogReceiptExpired(RecordKey key, string step);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is waiting ({Code}): {Detail}")]
    private partial void LogWaiting(RecordKey key, string code, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}': step '{Step}' (undo: {Undo}), attempt {Attempt} failed ({Code}): {Detail}")]
    private partial void LogAttemptFailed(RecordKey key, string step, bool undo, int attempt, string code, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}' is no longer executed by this activation. Another activation will continue it.")]
    private partial void LogFault(Exception exception, RecordKey key);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}' could not be handed over. Another activation will continue it when its lease has expired.")]
    private partial void LogHandOverFailed(Exception exception, RecordKey key);

    [LoggerMessage(Level = LogLevel.Error, Message = "Saga '{Key}' failed with an unexpected error. Another activation will continue it when its lease has expired.")]
    private partial void LogBroken(Exception exception, RecordKey key);
}

/// <summary>What a driver needs from its grain.</summary>
internal interface ISagaHost
{
    /// <summary>The current process, as it is stored in <see cref="SagaState.Driver"/>.</summary>
    string Process { get; }

    /// <summary>Whether a process has ended, as far as the cluster knows.</summary>
    bool HasEnded(string process);

    /// <summary>Sends the command of a step to its target.</summary>
    Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken);

    /// <summary>Ends the activation when it is idle.</summary>
    void Deactivate();
}

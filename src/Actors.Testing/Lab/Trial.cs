using System.Diagnostics;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Testing.Lab;

/// <summary>
/// Takes one saga to its end. It waits until the saga can do nothing more, and then lets one thing happen: a call arrives, a signal arrives,
/// or time passes. So all runs take the same path up to their fault, also with several calls in flight, however busy the machine is.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="fault">What goes wrong.</param>
/// <param name="first">The trial without a fault; null if it is this one.</param>
internal sealed partial class Trial(LabNode node, Fault fault, Trial? first)
{
    internal static readonly TimeSpan RealTimeMax = TimeSpan.FromMinutes(2);

    internal Fault Fault => fault;

    internal RecordKey Key { get; private set; }

    internal HeldTimers Timers { get; } = new(node.Clock);

    internal CallLedger Ledger { get; } = new();

    // Not the client: it would repeat its requests while the silo is dead.
    private ISagaGrain Grain => node.Host.Grains.GetRecordGrain<ISagaGrain>(Key.Kind, Key.Key);

    internal async Task<SagaDescription> ExecuteAsync(SagaHandle handle, StartSaga start, List<SignalSaga> signals)
    {
        Key = RecordKey.Create(SagaKeys.Kind(handle.Definition), handle.Id);
        node.Trial = this;
        using var limit = new CancellationTokenSource(Debugger.IsAttached ? Timeout.InfiniteTimeSpan : RealTimeMax);
        try
        {
            var saga = await DriveAsync(start, signals, limit.Token).ConfigureAwait(false);
            Ledger.Ended(saga.Status);
            if (_late is { } late) await ArriveAsync(late, limit.Token).ConfigureAwait(false);
            CompareWithFirst(saga);
            return saga;
        }
        catch (OperationCanceledException exception) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException($"The saga has not ended within {RealTimeMax} of real time. Its last call was {Ledger.Calls.LastOrDefault()}.", exception);
        }
    }

    private static SagaDescription Accept(SagaReply reply)
        => reply is SagaReply.Refused refused ? throw new ActorsException(refused.Refusal) : ((SagaReply.Done)reply).Saga;

    private static string Describe(SagaDescription saga)
        => $"The saga is {WireNames.Of(saga.Status)}{(saga.Error is { } error ? $" at '{error.Step}' ({error.Code}): {error.Detail}" : ".")}";

    private async Task<SagaDescription> DriveAsync(StartSaga start, List<SignalSaga> signals, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_isDead) await RestartAsync().ConfigureAwait(false);
            try
            {
                Ledger.Plan ??= await StartAsync(start, signals, cancellationToken).ConfigureAwait(false);
                var saga = await SettleAsync(cancellationToken).ConfigureAwait(false);
                if (_isDead) continue;
                if (_calls.TryDequeue(out var call)) await DeliverAsync(call, cancellationToken).ConfigureAwait(false);
                else if (saga.Status is SagaStatus.Completed or SagaStatus.Compensated) return saga;
                else await ContinueAsync(saga, signals, cancellationToken).ConfigureAwait(false);
            }
            catch (RecordFaultException) when (_isDead)
            {
                // The request was lost with the silo. It is repeated after the restart, as a client would.
            }
        }
    }

    /// <summary>Returns the saga when it rests. A description waits for the grain's queue and for its writes, but these can cause more work.</summary>
    private async Task<SagaDescription> SettleAsync(CancellationToken cancellationToken)
    {
        for (var quiet = 0; ;)
        {
            var before = (_writes.Count, _calls.Count, Timers.Next);
            var saga = Accept(await Grain.AwaitAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false));
            quiet = before == (_writes.Count, _calls.Count, Timers.Next) ? quiet + 1 : 0;
            if (quiet == 2 || _isDead) return saga;
        }
    }

    /// <summary>Gives the saga what it waits for: an operator, a signal or a time.</summary>
    private async Task ContinueAsync(SagaDescription saga, List<SignalSaga> signals, CancellationToken cancellationToken)
    {
        if (saga is { Status: SagaStatus.Stuck, Error.Code: SagaErrorCodes.Timeout } && !_isRepaired)
        {
            _isRepaired = true;
            Ledger.Note("the saga is stuck, the target is back, and an operator retries");
            Accept(await Grain.ActAsync(new ActOnSaga { Verb = SagaVerb.Retry, RequestId = Key.Key }, cancellationToken).ConfigureAwait(false));
        }
        else if (saga is { Status: SagaStatus.Stuck, Error.Code: SagaErrorCodes.RequestChanged })
        {
            // The saga's own message is about deployments, and the lab has none.
            throw new InvalidOperationException(
                $"The attempts of '{saga.Step}' differ. Make the command and its key only from the saga's id, input and results.");
        }
        else if (saga.Status is not (SagaStatus.Running or SagaStatus.Compensating))
        {
            throw new InvalidOperationException(Describe(saga));
        }
        else if (CancelsWait(saga))
        {
            await CancelAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (saga.Status == SagaStatus.Running && signals.Find(signal => IsAwaited(signal, saga)) is { } signal)
        {
            Ledger.Note($"the signal '{signal.Name}' is sent");
            Accept(await Grain.SignalAsync(signal, cancellationToken).ConfigureAwait(false));
            signals.Remove(signal);
        }
        else if (Timers.Next is { } next && (_dueAt is null || next <= _dueAt))
        {
            node.Clock.MoveTo(next);
            Timers.FireOne();
        }
        else if (_late is { } late && _dueAt - _lateSince >= (late.Command.KeyLifetime ?? StepCall.DoubtMax))
        {
            // No network holds a call for longer than its key or its receipt lasts.
            _late = null;
            await ArriveAsync(late, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            node.Clock.MoveTo(_dueAt ?? throw new InvalidOperationException($"{Describe(saga)} Nothing will wake it."));
            await Grain.AsReference<IRecordGrain>().WakeAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A signal that ends the attempts of a step is sent after its first refusal, so that faults do not change the path.</summary>
    private bool IsAwaited(SignalSaga signal, SagaDescription saga)
    {
        var step = SagaPath.StepOf(Ledger.Plan!, saga.Step!);
        return step.Signals.Contains(signal.Name) && (step.Until is null || step.Retry.RetriedCodes.Contains(saga.Error?.Code ?? ""));
    }

    private async Task<SagaPlan> StartAsync(StartSaga start, List<SignalSaga> signals, CancellationToken cancellationToken)
    {
        Accept(await Grain.StartAsync(start, cancellationToken).ConfigureAwait(false));
        var plan = (await Grain.PlanAsync(cancellationToken).ConfigureAwait(false))!;

        // Otherwise a misspelled signal would let all runs pass as compensated.
        if (signals.Find(signal => !plan.Signals.Contains(signal.Name)) is { } unknown)
        {
            throw new InvalidOperationException(
                $"No step waits for the signal '{unknown.Name}'. Use the name that the definition gives to WaitFor or Until.");
        }

        return plan;
    }

    private void CompareWithFirst(SagaDescription saga)
    {
        // Delays between attempts are random, so a first run with retries can have writes that other runs do not have.
        if (first is { Ledger.HasRetries: false } && !_hasStruck)
        {
            throw new InvalidOperationException($"The saga did not reach {fault.Point}, as it did in the first run. Reset your services in each run, or use run.Id as their key.");
        }

        if (first?.Ledger.End is { } expected && saga.Status != expected && !fault.ChangesEnd)
        {
            throw new InvalidOperationException($"{Describe(saga)} Without the fault it was {WireNames.Of(expected)}.");
        }
    }
}

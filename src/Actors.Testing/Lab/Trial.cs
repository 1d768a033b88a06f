using System.Diagnostics;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Testing.Lab;

/// <summary>
/// Takes one saga to its end, with its children. It waits until they can do nothing more, and then lets one thing happen: a call arrives,
/// a signal arrives, or time passes. So all runs take the same path up to their fault, however busy the machine is.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="fault">What goes wrong.</param>
/// <param name="first">The trial without a fault; null if it is this one.</param>
internal sealed partial class Trial(LabNode node, Fault fault, Trial? first)
{
    internal static readonly TimeSpan RealTimeMax = TimeSpan.FromMinutes(2);

    private LabSaga _root = null!;
    private LabSignals _signals = null!;

    internal Fault Fault => fault;

    internal TrialLog Log { get; } = new();

    internal Family Family => field ??= new Family(node, Log);

    internal async Task<SagaDescription> ExecuteAsync(SagaHandle handle, StartSaga start, List<SignalSaga> signals)
    {
        _root = Family.Add(RecordKey.Create(SagaKeys.Kind(handle.Definition), handle.Id), path: "", mustComplete: false);
        _signals = new LabSignals(signals);
        node.Trial = this;
        using var limit = new CancellationTokenSource(Debugger.IsAttached ? Timeout.InfiniteTimeSpan : RealTimeMax);
        try
        {
            await DriveAsync(start, limit.Token).ConfigureAwait(false);
            if (_late is { } late)
            {
                await ArriveAsync(late, limit.Token).ConfigureAwait(false);
                await DriveAsync(start, limit.Token).ConfigureAwait(false);
            }

            await Family.CheckEndAsync(limit.Token).ConfigureAwait(false);
            CompareWithFirst();
            return _root.Description!;
        }
        catch (OperationCanceledException exception) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"The saga has not ended within {RealTimeMax} of real time. Its last call was {_lastCall}.", exception);
        }
    }

    private static SagaDescription Accept(SagaReply reply)
        => reply is SagaReply.Refused refused ? throw new ActorsException(refused.Refusal) : ((SagaReply.Done)reply).Saga;

    // Not the client: it would repeat its requests while the silo is dead.
    private ISagaGrain GrainOf(LabSaga saga) => node.Host.Grains.GetRecordGrain<ISagaGrain>(saga.Key.Kind, saga.Key.Key);

    private async Task DriveAsync(StartSaga start, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                if (_isDead) await RestartAsync(cancellationToken).ConfigureAwait(false);
                if (_root.Ledger.Plan is null)
                {
                    Accept(await GrainOf(_root).StartAsync(start, cancellationToken).ConfigureAwait(false));
                    await ReadPlanAsync(_root, cancellationToken).ConfigureAwait(false);
                }

                await Family.SettleAsync(cancellationToken).ConfigureAwait(false);
                if (_isDead || await Family.DeliverDutyAsync(cancellationToken).ConfigureAwait(false)) continue;
                if (_calls.TryDequeue(out var call))
                {
                    await DeliverAsync(call, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                var sagas = await DescribeAllAsync(cancellationToken).ConfigureAwait(false);
                if (_root.Ledger.End is not null && !sagas.Exists(saga => saga.HasDuties)) return;
                await ContinueAsync(sagas, cancellationToken).ConfigureAwait(false);
            }
            catch (RecordFaultException) when (_isDead)
            {
                // The request was lost with the silo. It is repeated after the restart, as a client would.
            }
        }
    }

    private async Task ReadPlanAsync(LabSaga saga, CancellationToken cancellationToken)
    {
        if (saga.Ledger.Plan is not null) return;
        saga.Ledger.Plan = await GrainOf(saga).PlanAsync(cancellationToken).ConfigureAwait(false);
        _signals.Validate(saga);
    }

    /// <summary>Returns the sagas that exist, children first. A child's start can have been refused or lost.</summary>
    private async Task<List<LabSaga>> DescribeAllAsync(CancellationToken cancellationToken)
    {
        List<LabSaga> sagas = [];
        foreach (var saga in Enumerable.Reverse(Family.Sagas))
        {
            if (await node.ReadSagaAsync(saga.Key).ConfigureAwait(false) is not { } row) continue;
            sagas.Add(saga);
            saga.HasDuties = SagaDuties.Any(row);
            if (saga.Ledger.End is not null) continue;

            await ReadPlanAsync(saga, cancellationToken).ConfigureAwait(false);
            saga.Description = Accept(await GrainOf(saga).AwaitAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false));
            if (saga.Description.Status is SagaStatus.Completed or SagaStatus.Compensated) saga.Ledger.Ended(saga.Description.Status);
        }

        sagas.Reverse();
        return sagas;
    }

    /// <summary>Gives one saga what it waits for: an operator, a signal or a time.</summary>
    private async Task ContinueAsync(List<LabSaga> sagas, CancellationToken cancellationToken)
    {
        if (sagas.Find(IsHalted) is { } halted)
        {
            await RepairAsync(halted, cancellationToken).ConfigureAwait(false);
        }
        else if (CancelsWait())
        {
            await CancelAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (sagas.Find(saga => _signals.Find(saga) is not null) is { } waiting)
        {
            var signal = _signals.Find(waiting)!;
            Log.Note($"the signal '{waiting.Path}{signal.Name}' is sent");
            Accept(await GrainOf(waiting).SignalAsync(signal, cancellationToken).ConfigureAwait(false));
            _signals.Remove(waiting, signal);
        }
        else
        {
            await PassTimeAsync(sagas, cancellationToken).ConfigureAwait(false);
        }

        static bool IsHalted(LabSaga saga)
            => saga.Ledger.End is null && saga.Description!.Status is not (SagaStatus.Running or SagaStatus.Compensating);
    }

    private async Task RepairAsync(LabSaga saga, CancellationToken cancellationToken)
    {
        var code = saga.Description is { Status: SagaStatus.Stuck, Error: { } error } ? error.Code : null;
        if (code == SagaErrorCodes.RequestChanged)
        {
            // The saga's own message is about deployments, and the lab has none.
            throw new InvalidOperationException($"The attempts of '{saga.Path}{saga.Description!.Step}' differ. "
                + "Make the command and its key only from the saga's id, input and results.");
        }

        var lacksReply = code == SagaErrorCodes.Timeout || (_isLockSilent && code == WireNames.Of(ActorsErrorCode.Unavailable));
        if (!lacksReply || _isRepaired) throw new InvalidOperationException(saga.Describe());

        _isRepaired = true;
        Log.Note($"{saga.Name} is stuck, the target is back, and an operator retries");
        var retry = new ActOnSaga { Verb = SagaVerb.Retry, RequestId = _root.Key.Key };
        Accept(await GrainOf(saga).ActAsync(retry, cancellationToken).ConfigureAwait(false));
    }

    private async Task PassTimeAsync(List<LabSaga> sagas, CancellationToken cancellationToken)
    {
        // A lock matters only to a saga that waits for it: the lease of a process can end.
        var locksDueAt = sagas.Exists(saga => saga.Description!.WaitsFor == SagaWaitReason.Lock) ? Family.LocksDueAt : null;
        var dueAt = sagas.Select(saga => saga.WakeAt).Append(locksDueAt).Min();
        var timers = sagas.MinBy(saga => saga.Timers.Next ?? DateTimeOffset.MaxValue)!.Timers;
        if (timers.Next is { } next && (dueAt is null || next <= dueAt))
        {
            node.Clock.MoveTo(next);
            timers.FireOne();
            return;
        }

        if (_late is { } late && dueAt - _lateSince >= (late.Command.KeyLifetime ?? StepCall.DoubtMax))
        {
            // No network holds a call for longer than its key or its receipt lasts.
            _late = null;
            await ArriveAsync(late, cancellationToken).ConfigureAwait(false);
            return;
        }

        node.Clock.MoveTo(dueAt ?? throw new InvalidOperationException($"{_root.Describe()} Nothing will wake it."));
        var due = sagas.Find(saga => saga.WakeAt == dueAt);
        if (due is not null) await WakeAsync(due, cancellationToken).ConfigureAwait(false);
        if (due is null || due.HasDuties) await Family.WakeLocksAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task WakeAsync(LabSaga saga, CancellationToken cancellationToken)
    {
        saga.IsCatchingUp = saga.HasDuties;
        try
        {
            await GrainOf(saga).AsReference<IRecordGrain>().WakeAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            saga.IsCatchingUp = false;
        }
    }

    private void CompareWithFirst()
    {
        if (first is null) return;

        // Delays between attempts are random, so a first run with retries can have writes that other runs do not have.
        if (!_hasStruck && !first.Family.Sagas.Exists(saga => saga.Ledger.HasRetries))
        {
            throw new InvalidOperationException($"The saga did not reach {fault.Point}, as it did in the first run. "
                + "Reset your services in each run, or use run.Id as their key.");
        }

        if (first._root.Ledger.End is { } expected && _root.Ledger.End != expected && !fault.ChangesEnd)
        {
            throw new InvalidOperationException($"{_root.Describe()} Without the fault it was {WireNames.Of(expected)}.");
        }
    }
}

using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Testing.Lab;

// What happens to the writes and calls of the sagas.
internal sealed partial class Trial
{
    private readonly ConcurrentQueue<HeldCall> _calls = new();
    private readonly ConcurrentQueue<string> _writes = new();
    private readonly List<HeldCall> _delivered = [];
    private readonly List<string> _waits = [];
    private volatile HeldCall? _arriving;
    private volatile bool _isDead;
    private bool _hasStruck;
    private bool _isRepaired;
    private bool _isLockSilent;
    private string _lastCall = "the start";
    private HeldCall? _late;
    private DateTimeOffset _lateSince;
    private Action? _lateReply;

    /// <summary>The names of the writes, in order.</summary>
    internal IEnumerable<string> Writes => _writes.Distinct();

    /// <summary>The first attempt of each call, in order.</summary>
    internal IEnumerable<HeldCall> Calls => _delivered.DistinctBy(call => call.Name);

    /// <summary>The names of the waits for a signal, a time, a child or a lock, in order.</summary>
    internal IEnumerable<string> Waits => _waits.Distinct();

    /// <summary>Takes a call from the saga.</summary>
    internal Task<CommandReply> HoldAsync(HeldCall call)
    {
        _calls.Enqueue(call);
        return call.Reply.Task;
    }

    /// <summary>Whether a write reaches the database. From a kill to the restart, the trial's sagas and calls write nothing.</summary>
    internal bool Admits(RecordWrite write)
    {
        var saga = Family.Find(write.Key);

        // A wake-up of a busy saga only moves its due time. Whether it is still busy depends on timing, so other runs can lack this write.
        if (saga is not null && write.State == saga.Stored && !_isDead)
        {
            Remember(saga, write);
            return true;
        }

        if (NameOf(saga, write.Key) is not { } point) return true;
        if (_isDead || Kills(FaultKind.KillBefore, point)) return false;
        if (saga is not null) Remember(saga, write);
        Kills(FaultKind.KillAfter, point);
        _writes.Enqueue(point);
        return true;
    }

    private void Remember(LabSaga saga, RecordWrite write)
    {
        saga.Stored = write.State;
        if (write.Due.Changes) saga.DueAt = node.Clock.GetUtcNow() + write.Due.After;
    }

    /// <summary>Names a write by the call before it; null if it does not belong to the trial.</summary>
    private string? NameOf(LabSaga? saga, RecordKey written)
    {
        if (saga == _root) return $"the saga's write {++saga.Writes} since {_lastCall}";
        if (saga is not null) return $"write {++saga.Writes} of {saga.Name} since {_lastCall}";
        if (_arriving is not { IsToEntity: true } call) return null;
        return call.Command.Kind == written.Kind && call.Command.Key == written.Key ? $"the entity's write for {call.Name}" : null;
    }

    private bool Strikes(FaultKind kind, string point)
    {
        if (_hasStruck || fault.Kind != kind || fault.Point != point) return false;
        _hasStruck = true;
        return true;
    }

    private bool Kills(FaultKind kind, string point)
    {
        if (Strikes(kind, point)) _isDead = true;
        return _isDead;
    }

    /// <summary>Notes that the saga waits. Returns whether the fault is a cancellation during this wait.</summary>
    private bool CancelsWait()
    {
        var saga = _root.Description!;
        if (saga.Status != SagaStatus.Running || (saga.NextAttemptAt is null && !_root.AwaitsNotice)) return false;

        var point = $"the wait at '{saga.Step}' after {_lastCall}";
        _waits.Add(point);
        return Strikes(FaultKind.Cancel, point);
    }

    private async Task CancelAsync(CancellationToken cancellationToken)
    {
        string[] inFlight = [.. _calls.Select(call => call.Name)];
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = $"{_root.Key.Key}-cancel" };
        var reply = await GrainOf(_root).ActAsync(cancel, cancellationToken).ConfigureAwait(false);
        if (reply is SagaReply.Refused { Refusal.Code: ActorsErrorCode.SagaNotCancellable })
        {
            Log.Note("a cancellation is refused, because the saga has reached its pivot");
            return;
        }

        Accept(reply);
        _root.Ledger.Cancelled(inFlight);
        await Family.SettleAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        Log.Note("the silo is killed, and starts again");
        await node.DeactivateAsync().ConfigureAwait(false);
        _calls.Clear();
        Family.DropDuties();
        _isDead = false;
        await Family.WakeLocksAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task DeliverAsync(HeldCall call, CancellationToken cancellationToken)
    {
        if (Kills(FaultKind.KillBefore, call.Name)) return;
        await ReadPlanAsync(call.Sender, cancellationToken).ConfigureAwait(false);
        call.Sender.Ledger.Sent(call);
        _delivered.Add(call);
        if (_lastCall != call.Name) Family.Sagas.ForEach(saga => saga.Writes = 0);
        _lastCall = call.Name;
        if (Strikes(FaultKind.Cancel, call.Name)) await CancelAsync(cancellationToken).ConfigureAwait(false);
        if (Strikes(FaultKind.LateCall, call.Name) || Strikes(FaultKind.LateCopy, call.Name))
        {
            (_late, _lateSince) = (call, node.Clock.GetUtcNow());
        }

        if (Strikes(FaultKind.Twice, call.Name) || Strikes(FaultKind.NoReply, call.Name)) await ArriveAsync(call, cancellationToken).ConfigureAwait(false);
        if (fault.Point == call.Name)
        {
            // The next attempt shows that the saga no longer waits for the first.
            _lateReply?.Invoke();
            if (fault.Kind is FaultKind.NoReply or FaultKind.LateCall && !_isRepaired)
            {
                Log.Note($"{call.Name}: no reply");
                _isLockSilent = call.IsToLock;
                return;
            }
        }

        var reply = await ArriveAsync(call, cancellationToken).ConfigureAwait(false);
        if (Strikes(FaultKind.LateReply, call.Name)) _lateReply = reply;
        else if (!Kills(FaultKind.KillAfter, call.Name)) reply();
    }

    /// <summary>Lets the target execute a call. Returns what passes its reply, or its exception, to the saga.</summary>
    private async Task<Action> ArriveAsync(HeldCall call, CancellationToken cancellationToken)
    {
        CommandReply reply;
        await Family.AddTargetAsync(call).ConfigureAwait(false);
        _arriving = call;
        try
        {
            reply = await call.SendAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Log.Note($"{call.Name}: {(_isDead ? "interrupted" : $"{exception.GetType().Name}: {exception.Message}")}");
            return () => call.Reply.TrySetException(exception);
        }
        finally
        {
            _arriving = null;
        }

        call.Sender.Ledger.Replied(call, reply);

        // What the call has set off must not race with its reply.
        if (call.IsToLock) await Family.WakeLockAsync(call.Command.Key, cancellationToken).ConfigureAwait(false);
        if (call.IsToLock || call.IsToChild) await Family.SettleAsync(cancellationToken).ConfigureAwait(false);
        return () => call.Answer(reply);
    }
}

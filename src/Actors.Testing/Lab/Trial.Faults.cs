using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Testing.Lab;

// What happens to the writes and calls of the saga.
internal sealed partial class Trial
{
    private readonly ConcurrentQueue<HeldCall> _calls = new();
    private readonly ConcurrentQueue<string> _writes = new();
    private readonly List<string> _waits = [];
    private volatile HeldCall? _arriving;
    private volatile bool _isDead;
    private bool _hasStruck;
    private bool _isRepaired;
    private (string Call, int Writes) _since = ("the start", 0);
    private DateTimeOffset? _dueAt;
    private string? _stored;
    private HeldCall? _late;
    private DateTimeOffset _lateSince;
    private Action? _lateReply;

    /// <summary>The names of the writes, in order.</summary>
    internal IEnumerable<string> Writes => _writes.Distinct();

    /// <summary>The names of the waits for a signal or a time, in order.</summary>
    internal IEnumerable<string> Waits => _waits.Distinct();

    /// <summary>Takes a call from the saga.</summary>
    internal Task<CommandReply> HoldAsync(HeldCall call)
    {
        _calls.Enqueue(call);
        return call.Reply.Task;
    }

    /// <summary>Whether a write reaches the database. After a kill, no write, call or reply has an effect until the restart.</summary>
    internal bool Admits(RecordWrite write)
    {
        // A wake-up of a busy saga only moves its due time. Whether it is still busy depends on timing, so other runs can lack this write.
        if (write.Key == Key && write.State == _stored && !_isDead)
        {
            Remember(write);
            return true;
        }

        if (NameOf(write.Key) is not { } point) return true;
        if (_isDead || Kills(FaultKind.KillBefore, point)) return false;
        if (write.Key == Key) Remember(write);
        Kills(FaultKind.KillAfter, point);
        _writes.Enqueue(point);
        return true;
    }

    private void Remember(RecordWrite saga)
    {
        _stored = saga.State;
        if (saga.Due.Changes) _dueAt = node.Clock.GetUtcNow() + saga.Due.After;
    }

    /// <summary>Names a write by the call before it; null if it does not belong to the saga.</summary>
    private string? NameOf(RecordKey written)
    {
        if (written == Key) return $"the saga's write {++_since.Writes} since {_since.Call}";
        return _arriving is { } call && call.Command.Kind == written.Kind && call.Command.Key == written.Key ? $"the entity's write for {call.Name}" : null;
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
    private bool CancelsWait(SagaDescription saga)
    {
        // On a busy machine, a saga can look at rest before it has taken a reply. Other runs would not reach such a wait.
        if (saga is not { Status: SagaStatus.Running, NextAttemptAt: not null }) return false;

        var point = $"the wait at '{saga.Step}' after {_since.Call}";
        _waits.Add(point);
        return Strikes(FaultKind.Cancel, point);
    }

    private async Task CancelAsync(CancellationToken cancellationToken)
    {
        string[] inFlight = [.. _calls.Select(call => call.Name)];
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = $"{Key.Key}-cancel" };
        var reply = await Grain.ActAsync(cancel, cancellationToken).ConfigureAwait(false);
        if (reply is SagaReply.Refused { Refusal.Code: ActorsErrorCode.SagaNotCancellable })
        {
            Ledger.Note("a cancellation is refused, because the saga has reached its pivot");
            return;
        }

        Accept(reply);
        Ledger.Cancelled(inFlight);
    }

    private async Task RestartAsync()
    {
        Ledger.Note("the silo is killed, and starts again");
        await node.DeactivateAsync().ConfigureAwait(false);
        _calls.Clear();
        _isDead = false;
    }

    private async Task DeliverAsync(HeldCall call, CancellationToken cancellationToken)
    {
        if (Kills(FaultKind.KillBefore, call.Name)) return;
        Ledger.Sent(call);
        if (_since.Call != call.Name) _since = (call.Name, 0);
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
                Ledger.Note($"{call.Name}: no reply");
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
        _arriving = call;
        try
        {
            reply = await call.SendAsync(cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Ledger.Note($"{call.Name}: {(_isDead ? "interrupted" : $"{exception.GetType().Name}: {exception.Message}")}");
            return () => call.Reply.TrySetException(exception);
        }
        finally
        {
            _arriving = null;
        }

        Ledger.Replied(call, reply);
        return () => call.Reply.TrySetResult(reply);
    }
}

using System.Collections.Concurrent;
using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Testing.Lab;

/// <summary>The sagas of one trial, and the locks that they have claimed. README.md says how it knows that they are at rest.</summary>
internal sealed class Family(LabNode node, TrialLog log)
{
    private const int WakeAttempts = 5;

    private readonly ConcurrentDictionary<GrainId, LabSaga> _sagas = new();

    // With the times at which they are due.
    private readonly ConcurrentDictionary<string, DateTimeOffset?> _locks = new();
    private readonly ConcurrentDictionary<HeldDuty, bool> _duties = new();

    /// <summary>Parents come before their children.</summary>
    internal List<LabSaga> Sagas => [.. _sagas.Values.OrderBy(saga => saga.Path, StringComparer.Ordinal)];

    internal IEnumerable<string> Locks => _locks.Keys.Order(StringComparer.Ordinal);

    internal DateTimeOffset? LocksDueAt => _locks.Values.Min();

    internal LabSaga? Find(RecordKey key) => IsSaga(key) ? Find(GrainIds.Of(key.Kind, key.Key)) : null;

    internal LabSaga? Find(GrainId id) => _sagas.GetValueOrDefault(id);

    internal bool Has(RecordKey key) => Find(key) is not null || (key.Kind == GrainTypes.Lock && _locks.ContainsKey(key.Key));

    internal LabSaga Add(RecordKey key, string path, bool mustComplete)
        => _sagas[GrainIds.Of(key.Kind, key.Key)] = new LabSaga(key, path, node.Clock, log) { MustComplete = mustComplete };

    /// <summary>Adds the child or the lock of a call that is about to arrive.</summary>
    internal async Task AddTargetAsync(HeldCall call)
    {
        if (call.IsToLock) _locks.TryAdd(call.Command.Key, null);
        if (!call.IsToChild) return;

        // A saga that exists is in the family already, or has the child's id without being the child.
        var key = RecordKey.Create(call.Command.Kind, call.Command.Key);
        if (Find(key) is not null || await node.ReadSagaAsync(key).ConfigureAwait(false) is not null) return;

        var parent = call.Sender;
        var isRetriable = SagaPath.StepOf(parent.Ledger.Plan!, call.PlanStep).Class == SagaStepClass.Retriable;
        var path = $"{parent.Path}{call.Step.Split('~')[0]}/{(call.IsUndo ? "undo/" : "")}";
        Add(key, path, mustComplete: parent.MustComplete || call.IsUndo || isRetriable);
    }

    internal void NoteLockWrite(RecordWrite write)
    {
        if (write.Key.Kind != GrainTypes.Lock || !write.Due.Changes || !_locks.ContainsKey(write.Key.Key)) return;
        _locks[write.Key.Key] = node.Clock.GetUtcNow() + write.Due.After;
    }

    /// <summary>Takes a notice or a withdrawal from a saga.</summary>
    internal Task HoldAsync(LabSaga sender, LockClaim? withdrawn, Func<Task> invoke)
    {
        if (sender.IsCatchingUp) return invoke();
        var duty = new HeldDuty(sender, withdrawn?.Lock);
        _duties[duty] = true;
        return duty.PassAsync(invoke);
    }

    /// <summary>Delivers one notice or withdrawal. Returns false if there is none.</summary>
    internal async Task<bool> DeliverDutyAsync(CancellationToken cancellationToken)
    {
        var ordered = _duties.Keys
            .OrderBy(duty => duty.Sender.Path, StringComparer.Ordinal)
            .ThenBy(duty => duty.LockName, StringComparer.Ordinal);
        if (ordered.FirstOrDefault() is not { } next) return false;

        await next.ArriveAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (next.LockName is { } name) await WakeLockAsync(name, cancellationToken).ConfigureAwait(false);
        await SettleAsync(cancellationToken).ConfigureAwait(false);
        _duties.TryRemove(next, out _);
        next.Return();
        return true;
    }

    /// <summary>The silo was killed.</summary>
    internal void DropDuties() => _duties.Clear();

    /// <summary>Returns when each saga has nothing to do, or waits for the lab.</summary>
    internal async Task SettleAsync(CancellationToken cancellationToken)
    {
        foreach (var saga in Sagas)
        {
            while (await node.LookAsync(saga.Key, grain => IsWorking(saga, grain)).WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                cancellationToken.ThrowIfCancellationRequested();
                Thread.Yield();
            }
        }
    }

    /// <summary>Returns when the locks have notified the sagas of their grants.</summary>
    internal async Task WakeLocksAsync(CancellationToken cancellationToken)
    {
        foreach (var name in Locks) await WakeLockAsync(name, cancellationToken).ConfigureAwait(false);
    }

    internal async Task WakeLockAsync(string name, CancellationToken cancellationToken)
    {
        var grain = node.Host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, name).AsReference<IRecordGrain>();
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await grain.WakeAsync(cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (RecordFaultException fault) when (fault.Code == ActorsErrorCode.Fenced && attempt < WakeAttempts)
            {
                // An earlier activation may still be closing its queue. A sweeper would come again too.
            }
        }
    }

    /// <summary>Throws if a child has not ended, or if a saga of the family holds a lock or waits for one.</summary>
    internal async Task CheckEndAsync(CancellationToken cancellationToken)
    {
        if (Sagas.Find(saga => saga.Description is { IsFinal: false }) is { } running)
        {
            throw new InvalidOperationException($"The saga has ended before its child. {running.Describe()}");
        }

        foreach (var name in Locks)
        {
            var found = await node.Host.Client.Locks.DescribeAsync(name, new DescribeLock(Waiters: true), cancellationToken)
                .ConfigureAwait(false);
            var owners = found.Holders.Select(holder => holder.Owner).Concat(found.Waiters.Select(waiter => waiter.Owner));
            if (Sagas.Find(saga => owners.Contains($"{saga.Key.Kind}/{saga.Key.Key}")) is { } owner)
            {
                throw new InvalidOperationException($"At the end, {owner.Name} still holds the lock '{name}' or waits for it.");
            }
        }
    }

    private static bool IsSaga(RecordKey key) => key.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal);

    /// <summary>A driver that waits for the lab has a timer: the timeout of a call, or a delay.</summary>
    private bool IsWorking(LabSaga saga, SagaGrain grain)
    {
        if (grain.IsDriving && saga.Timers.Next is null) return true;
        return grain.IsDischarging && !_duties.Keys.Any(duty => duty.Sender == saga);
    }
}

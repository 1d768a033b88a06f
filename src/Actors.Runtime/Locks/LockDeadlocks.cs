using Actors.Records;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Locks;

/// <summary>
/// Detects the deadlocks that the waiters of one lock are part of. Only requests with an owner scope are considered. README.md explains why
/// a cycle that was seen twice is a deadlock, and why it has one victim.
/// </summary>
/// <param name="name">The name of the lock.</param>
/// <param name="queue">The queue of the lock.</param>
/// <param name="refuse">Refuses a waiting request.</param>
/// <param name="now">The activation's monotonic time; null when the activation has ended.</param>
/// <param name="grains">Finds locks and scopes.</param>
/// <param name="time">The clock for pauses.</param>
/// <param name="logger">Logs victims.</param>
internal sealed partial class LockDeadlocks(
    string name, LockQueue queue, Func<string, LockReply.Refused, Task> refuse, Func<TimeSpan?> now, IGrainFactory grains, TimeProvider time, ILogger logger)
{
    /// <summary>How often the queue is checked while a request with a scope is in it, and how long a request waits before its first check.</summary>
    internal static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PeriodMax = TimeSpan.FromSeconds(5);

    private const int LooksMax = 32;

    private Task _watching = Task.CompletedTask;

    /// <summary>Checks the queue from now on, while requests with a scope are in it.</summary>
    internal void Watch()
    {
        if (_watching.IsCompleted) _watching = WatchAsync();
    }

    /// <summary>Another lock has found a cycle whose victim waits here. Checks that.</summary>
    internal Task SuspectAsync(string requestId)
        => queue.Find(requestId) is { ClosedAt: null, Request.Scope: not null } entry ? LookAsync(entry) : Task.CompletedTask;

    /// <summary>A request no longer waits.</summary>
    internal void Forget(AcquireLock request)
    {
        if (request.Scope is { } scope) _ = Scope(scope).ForgetAsync(new LockWait(name, request.RequestId), CancellationToken.None);
    }

    private async Task WatchAsync()
    {
        Traces.Leave();
        do
        {
            await Task.Delay(Period, time);
            if (now() is not { } elapsed) return;
            foreach (var entry in Suspects(elapsed)) await LookAsync(entry);
        }
        while (queue.Entries.Any(entry => entry.Request.Scope is not null));
    }

    private List<LockQueueEntry> Suspects(TimeSpan now)
    {
        var suspects = new List<LockQueueEntry>();
        foreach (var entry in queue.Entries)
        {
            if (entry.Request.Scope is null || entry.ClosedAt is not null || now < entry.NextDeadlockCheck || now - entry.QueuedAt < Period) continue;

            // A cycle is complete when its last wait begins, so a request that has waited long is checked less often.
            var age = now - entry.QueuedAt;
            entry.NextDeadlockCheck = now + (age < PeriodMax ? age : PeriodMax);
            suspects.Add(entry);
            if (suspects.Count == LooksMax) break;
        }

        return suspects;
    }

    private async Task LookAsync(LockQueueEntry entry)
    {
        var wait = new LockWait(name, entry.Request.RequestId);
        try
        {
            await Scope(entry.Request.Scope!).NoteAsync(wait, CancellationToken.None);
            if (await Search().FindAsync(wait) is not { } cycle) return;
            await Task.Delay(BetweenLooks, time);
            if (!await Search().ConfirmAsync(cycle)) return;
            var victim = cycle.Victim;
            if (victim.Lock != name)
            {
                _ = Lock(victim.Lock).SuspectAsync(victim.Waiter.LeaseId, CancellationToken.None);
                return;
            }

            if (queue.Find(victim.Waiter.LeaseId) is null) return;
            LogDeadlock(name, victim.Waiter.Scope!, cycle.ToRefusal().Facts["cycle"]);
            LockInstruments.Refused(ActorsErrorCode.Deadlock);
            _ = refuse(victim.Waiter.LeaseId, new LockReply.Refused(cycle.ToRefusal()));
        }
        catch (Exception exception) when (exception is RecordFaultException or TimeoutException or OrleansException)
        {
            // One of the locks could not be asked. The next check tries again.
            LogLookFailed(exception, name);
        }
    }

    private LockCycleSearch Search() => new(
        other => Lock(other).TraceAsync(CancellationToken.None), scope => Scope(scope).ListAsync(CancellationToken.None));

    private ILockGrain Lock(string other) => grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, other);

    private ILockScopeGrain Scope(string scope) => grains.GetRecordGrain<ILockScopeGrain>(GrainTypes.LockScope, scope);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Deadlock: the request of '{Scope}' for lock '{Name}' is refused. {Cycle}")]
    private partial void LogDeadlock(string name, string scope, string cycle);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Lock '{Name}' could not check for a deadlock. It will try again.")]
    private partial void LogLookFailed(Exception exception, string name);
}

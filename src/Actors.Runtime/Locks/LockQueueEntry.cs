using Actors.Records;
using Actors.Security;

namespace Actors.Locks;

/// <summary>A request in the queue, and its open poll if it has one.</summary>
internal sealed class LockQueueEntry(LockTicket ticket, long? upgrades)
{
    internal LockTicket Ticket { get; } = ticket;

    /// <summary>The fencing token of the lease that waits for an upgrade, which goes before all others; null for a new request.</summary>
    internal long? Upgrades { get; } = upgrades;

    internal AcquireLock Request { get; private set; } = null!;

    internal LockSessionRef Session { get; private set; }

    /// <summary>The name of the caller; null if they have none.</summary>
    internal string? By { get; private set; }

    /// <summary>When the request entered the queue, by the activation's monotonic time.</summary>
    internal TimeSpan QueuedAt { get; private set; } = TimeSpan.MinValue;

    /// <summary>When the latest poll arrived.</summary>
    internal TimeSpan PolledAt { get; private set; }

    /// <summary>When the latest poll was closed; null while it is open.</summary>
    internal TimeSpan? ClosedAt { get; private set; }

    /// <summary>The position when positions were last counted: 1 is next.</summary>
    internal int Position { get; set; }

    /// <summary>When to check this request for a deadlock again.</summary>
    internal TimeSpan NextDeadlockCheck { get; set; }

    /// <summary>Answers the latest poll.</summary>
    internal TaskCompletionSource<LockReply> Poll { get; private set; } = null!;

    internal ReadyRequest AsReady => new(Request, PolledAt, Session, Upgrades, By) { Since = Ticket.Since };

    /// <summary>Makes a request that waits for an upgrade. Its id is the id of the lease.</summary>
    internal static AcquireLock ForUpgrade(LockLease lease, ConvertLock command) => new()
    {
        RequestId = lease.Id,
        Owner = lease.Owner,
        Scope = lease.Scope,
        DeadlockPriority = lease.DeadlockPriority,
        Wait = command.Wait,
    };

    /// <summary>Opens a poll. If another one is still open, its caller has given it up.</summary>
    internal void Open(AcquireLock request, LockSessionRef session, Moment now)
    {
        Poll?.TrySetResult(new LockReply.Waiting(Ticket, 0));
        Request = request;
        Session = session;
        By = CalledBy.Current.Name;
        PolledAt = now.Elapsed;
        if (QueuedAt == TimeSpan.MinValue) QueuedAt = now.Elapsed;
        ClosedAt = null;
        Poll = new TaskCompletionSource<LockReply>(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal void Close(TimeSpan now) => ClosedAt = now;

    /// <summary>Fails the latest poll. If no caller waits for it, this is not an unobserved exception.</summary>
    internal void Fail(Exception fault)
    {
        Poll.TrySetException(fault);
        _ = Poll.Task.Exception;
    }
}

/// <summary>
/// A request whose turn it is, and when its poll arrived by the activation's monotonic time. For an upgrade, the request id is the id of the
/// lease, and <paramref name="Upgrades"/> the lease's token.
/// </summary>
internal sealed record ReadyRequest(
    AcquireLock Request, TimeSpan PolledAt, LockSessionRef Session = default, long? Upgrades = null, string? By = null)
{
    /// <summary>The time of its ticket, which is its place among the claims.</summary>
    public DateTimeOffset Since { get; init; }
}

/// <summary>The session that a lease is to belong to, as it was when the request joined it.</summary>
internal readonly record struct LockSessionRef(long Token, TimeSpan Ttl);

/// <summary>The order of the queue: upgrades first, then by ticket.</summary>
internal sealed class LockQueueOrder : IComparer<LockQueueEntry>
{
    internal static LockQueueOrder Instance { get; } = new();

    public int Compare(LockQueueEntry? x, LockQueueEntry? y)
    {
        if (ReferenceEquals(x, y)) return 0;
        if (x!.Upgrades is null != y!.Upgrades is null) return x.Upgrades is null ? 1 : -1;
        var byTicket = x.Ticket.CompareTo(y.Ticket);
        return byTicket != 0 ? byTicket : string.CompareOrdinal(x.Request.RequestId, y.Request.RequestId);
    }
}

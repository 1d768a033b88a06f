using System.Collections.Immutable;

namespace Actors.Locks;

/// <summary>For lock grains: the holders and waiters of a lock at this moment. Deadlock detection uses it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockTrace")]
internal sealed record LockTrace
{
    /// <summary>The holders.</summary>
    [Id(0)]
    public required ImmutableArray<LockTraceEntry> Holders { get; init; }

    /// <summary>The waiters with an open poll, next first.</summary>
    [Id(1)]
    public required ImmutableArray<LockTraceEntry> Waiters { get; init; }

    /// <summary>The number of permits if the lock is used as a semaphore; otherwise null.</summary>
    [Id(2)]
    public int? Permits { get; init; }
}

/// <summary>A holder of a lock, or a request that waits for it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockTraceEntry")]
internal sealed record LockTraceEntry
{
    /// <summary>The id of the request, and of the lease if it was granted.</summary>
    [Id(0)]
    public required string LeaseId { get; init; }

    /// <summary>The owner scope; null for none.</summary>
    [Id(1)]
    public required string? Scope { get; init; }

    /// <summary>The display name of the holder or waiter.</summary>
    [Id(2)]
    public required string Owner { get; init; }

    /// <summary>How the lock is held, or is to be held.</summary>
    [Id(3)]
    public required LockMode Mode { get; init; }

    /// <summary>The fencing token of a holder; 0 for a waiter.</summary>
    [Id(4)]
    public long FencingToken { get; init; }

    /// <summary>In a deadlock the request with the lowest priority is refused.</summary>
    [Id(5)]
    public int Priority { get; init; }

    /// <summary>When the lease was granted, or the wait began, by the database's clock.</summary>
    [Id(6)]
    public required DateTimeOffset Since { get; init; }
}

/// <summary>A request that waits for a lock.</summary>
/// <param name="Lock">The lock's name.</param>
/// <param name="RequestId">The request.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockWait")]
internal sealed record LockWait([property: Id(0)] string Lock, [property: Id(1)] string RequestId);

using Actors.Calls;
using Actors.Records;
using Orleans.Concurrency;

namespace Actors.Locks;

/// <summary>One lock. Every reply describes durable state, except the reply to a release with <see cref="ReleaseLock.Early"/>.</summary>
[Alias("Actors.Locks.ILockGrain")]
internal interface ILockGrain : IRecordGrain
{
    /// <summary>Acquires the lock, or polls for it: granted, waiting or refused.</summary>
    [Alias("Acquire"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<LockReply> AcquireAsync(AcquireLock command, CancellationToken cancellationToken);

    /// <summary>Renews a lease: granted or refused.</summary>
    [Alias("Renew")]
    Task<LockReply> RenewAsync(RenewLock command, CancellationToken cancellationToken);

    /// <summary>Releases a lease, or cancels a waiting request: done or refused.</summary>
    [Alias("Release")]
    Task<LockReply> ReleaseAsync(ReleaseLock command, CancellationToken cancellationToken);

    /// <summary>Takes a lease away from its holder: done or refused.</summary>
    [Alias("Break")]
    Task<LockReply> BreakAsync(BreakLock command, CancellationToken cancellationToken);

    /// <summary>Changes the mode of a lease, or polls for that: granted, waiting or refused.</summary>
    [Alias("Convert"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<LockReply> ConvertAsync(ConvertLock command, CancellationToken cancellationToken);

    /// <summary>Asks a holder to release its lease: done or refused.</summary>
    [Alias("Revoke")]
    Task<LockReply> RevokeAsync(RevokeLock command, CancellationToken cancellationToken);

    /// <summary>Changes the number of permits of a semaphore: done or refused.</summary>
    [Alias("SetPermits")]
    Task<LockReply> SetPermitsAsync(SetLockPermits command, CancellationToken cancellationToken);

    /// <summary>Done if the token belongs to a current lease, otherwise refused.</summary>
    [Alias("Check")]
    Task<LockReply> CheckAsync(CheckLock query, CancellationToken cancellationToken);

    /// <summary>Describes the lock.</summary>
    [Alias("Describe")]
    Task<LockDescription> DescribeAsync(DescribeLock query, CancellationToken cancellationToken);

    /// <summary>For lock grains: the holders and the waiters.</summary>
    [Alias("Trace")]
    Task<LockTrace> TraceAsync(CancellationToken cancellationToken);

    /// <summary>For lock grains: a waiter of this lock may be the victim of a deadlock. Checks that.</summary>
    [Alias("Suspect"), OneWay]
    Task SuspectAsync(string requestId, CancellationToken cancellationToken);
}

/// <summary>Renews a lease that has not ended.</summary>
/// <param name="LeaseId">The lease.</param>
/// <param name="Ttl">The new TTL, from now: 1 s to 24 h. Null keeps the TTL of the request. A renewal never shortens the lease.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.RenewLock")]
internal sealed record RenewLock([property: Id(0)] string LeaseId, [property: Id(1)] TimeSpan? Ttl = null);

/// <summary>Releases a lease, or cancels the request if it still waits. Can be repeated, and never affects another lease.</summary>
/// <param name="LeaseId">The lease, which has the id of the request that acquired it.</param>
/// <param name="Early">
/// Whether the reply may come before the release is durable. For leases of a session only. A crash can undo such a release. The session
/// then gets the note <see cref="Sessions.SessionNoteKind.Confirm"/> when another caller wants the lock, and its owner must release the
/// lease again. Default: false.
/// </param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.ReleaseLock")]
internal sealed record ReleaseLock([property: Id(0)] string LeaseId, [property: Id(1)] bool Early = false);

/// <summary>
/// Asks a holder to release its lease. If it does not do so within the grace period, its renewals are refused, and the lock is free when the
/// lease has expired. Unlike <see cref="BreakLock"/>, this never breaks mutual exclusion. Can be repeated.
/// </summary>
/// <param name="FencingToken">The fencing token of the lease.</param>
/// <param name="Reason">The reason, shown to the holder and in the history: 1 to 512 characters.</param>
/// <param name="Grace">How long the holder has to release the lease: 0 to 24 h.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.RevokeLock")]
internal sealed record RevokeLock(
    [property: Id(0)] long FencingToken, [property: Id(1)] string Reason, [property: Id(2)] TimeSpan Grace);

/// <summary>An operator action: ends a lease at once. Its holder may still trust the lease until its TTL has passed.</summary>
/// <param name="FencingToken">The fencing token of the lease that the operator saw. No other lease is broken.</param>
/// <param name="Reason">The reason, shown in the history: 1 to 512 characters.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.BreakLock")]
internal sealed record BreakLock([property: Id(0)] long FencingToken, [property: Id(1)] string Reason);

/// <summary>Checks whether a fencing token belongs to a current lease.</summary>
/// <param name="FencingToken">The token.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.CheckLock")]
internal sealed record CheckLock([property: Id(0)] long FencingToken);

/// <summary>
/// Changes the mode of a lease without releasing the lock. Upgrades are shared or upgradeable to exclusive. Downgrades are exclusive to
/// shared or upgradeable, and upgradeable to shared. An upgrade waits at the head of the queue until the other readers have released the
/// lock, and gets a new fencing token. A downgrade is granted at once and keeps the token. Can be repeated.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.ConvertLock")]
internal sealed record ConvertLock
{
    /// <summary>The lease.</summary>
    [Id(0)]
    public required string LeaseId { get; init; }

    /// <summary>The new mode. Not <see cref="LockMode.Semaphore"/>.</summary>
    [Id(1)]
    public required LockMode Mode { get; init; }

    /// <summary>
    /// The fencing token of the lease, as its holder knows it. The conversion is refused if the lease has another token by now, so that a
    /// delayed downgrade cannot change a lease that was upgraded later.
    /// </summary>
    [Id(3)]
    public required long FencingToken { get; init; }

    /// <summary>
    /// How long this poll waits. The server caps it at its slice. With zero the poll returns at once, and an upgrade that waits is cancelled;
    /// the lease stays as it was.
    /// </summary>
    [Id(2)]
    public TimeSpan Wait { get; init; }
}

/// <summary>Describes a lock.</summary>
/// <param name="Waiters">Whether to include the waiters.</param>
/// <param name="History">Whether to include the leases that have ended.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.DescribeLock")]
public sealed record DescribeLock([property: Id(0)] bool Waiters = false, [property: Id(1)] bool History = false);

/// <summary>
/// Changes the number of permits of a semaphore, also while it is in use. No lease is taken away if there are fewer permits than holders:
/// the semaphore grants no more until enough of them have been released.
/// </summary>
/// <param name="Permits">1 to 2,147,483,647.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.SetLockPermits")]
internal sealed record SetLockPermits([property: Id(0)] int Permits);

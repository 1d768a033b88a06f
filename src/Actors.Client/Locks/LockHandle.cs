using Actors.Sessions;

namespace Actors.Locks;

/// <summary>
/// A lock that is held until this handle is disposed of. Stop the work that it protects when <see cref="Lost"/> is cancelled, and send
/// <see cref="FencingToken"/> with every write that it protects.
/// </summary>
/// <remarks>
/// The release may return up to 100 ms before it is durable. If the silo crashes in that time, the lock stays held until another caller wants
/// it. A forgotten handle releases its lock when it is garbage-collected; do not rely on the time of that.
/// </remarks>
public sealed class LockHandle : IAsyncDisposable
{
    private readonly HeldLock _held;
    private readonly ScopedCall? _call;
    private int _disposed;

    internal LockHandle(HeldLock held, ScopedCall? call) => (_held, _call) = (held, call);

    // A finalizer must not block, so the release runs in the background.
    ~LockHandle() => _ = Task.Run(async () => await _held.DisposeHandleAsync(_call).ConfigureAwait(false));

    /// <summary>The name of the lock.</summary>
    public string Name => _held.Name;

    /// <summary>The id of the lease.</summary>
    public string LeaseId => _held.LeaseId;

    /// <summary>Higher than the token of every earlier lease of this lock. An upgrade gets a new one.</summary>
    public long FencingToken => _held.FencingToken;

    /// <summary>How the lock is held.</summary>
    public LockMode Mode => _held.Mode;

    /// <summary>
    /// Cancelled when the lock can no longer be trusted, before another caller can hold it: a TTL after the last acknowledged renewal was sent,
    /// even if the network is down or the machine was asleep, or at once when the service reports that the lease has ended. Not cancelled by a
    /// release, and can be read after it. If an operator breaks the lock, another caller can hold it earlier.
    /// </summary>
    /// <remarks>After the machine has slept, your work can continue for up to a second before this token is cancelled.</remarks>
    public CancellationToken Lost => _held.Lost;

    /// <summary>Cancelled when the lease is revoked: finish the work, and dispose of this handle. After the grace period the lock is lost.</summary>
    public CancellationToken RevokeRequested => _held.RevokeRequested;

    /// <summary>Why the lease was revoked or broken; otherwise null.</summary>
    public string? Reason => _held.Reason;

    internal LeaseSignals Signals => _held.Signals;

    /// <summary>
    /// Makes a shared or upgradeable lock exclusive without releasing it, with a new <see cref="FencingToken"/>. The upgrade waits for the other
    /// readers, at the head of the queue.
    /// </summary>
    /// <param name="wait">How long to wait. Zero does not wait, and <see cref="Timeout.InfiniteTimeSpan"/> waits without a limit.</param>
    /// <param name="cancellationToken">Cancels the upgrade. If it happened anyway, <see cref="Mode"/> shows that soon after.</param>
    /// <returns>False if the other readers did not release the lock in time. It is then held as before.</returns>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.UpgradeConflict"/>: another reader waits for an upgrade. Or another refusal.</exception>
    public Task<bool> TryUpgradeAsync(TimeSpan wait = default, CancellationToken cancellationToken = default)
    {
        LockClient.CheckWait(wait);
        return UpgradeOnceAsync(wait, cancellationToken);
    }

    /// <summary>Like <see cref="TryUpgradeAsync"/>, but throws if the upgrade is not possible in time.</summary>
    /// <inheritdoc cref="TryUpgradeAsync" path="/param"/>
    /// <exception cref="TimeoutException">The other readers did not release the lock in time. It is held as before.</exception>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.UpgradeConflict"/>: another reader waits for an upgrade. Or another refusal.</exception>
    public async Task UpgradeAsync(TimeSpan wait = default, CancellationToken cancellationToken = default)
    {
        if (await TryUpgradeAsync(wait, cancellationToken).ConfigureAwait(false)) return;
        throw LockTimeouts.Create($"Other readers did not release the lock '{Name}' within {wait.TotalSeconds} s. It is held as before.");
    }

    /// <summary>Makes an exclusive lock shared or upgradeable, or an upgradeable one shared. Keeps the fencing token and never waits.</summary>
    /// <exception cref="ActorsException">The lock is lost, or the mode is not a lower one.</exception>
    public Task DowngradeAsync(LockMode mode = LockMode.Shared, CancellationToken cancellationToken = default)
        => _held.ConvertAsync(mode, TimeSpan.Zero, cancellationToken);

    /// <summary>
    /// Releases the lock. Stop the work first. Can be repeated, and does not throw if the service does not answer: the release is then repeated in
    /// the background while the session lives, and a lease with a TTL of its own expires.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        GC.SuppressFinalize(this);
        await _held.DisposeHandleAsync(_call).ConfigureAwait(false);
    }

    private async Task<bool> UpgradeOnceAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            await _held.ConvertAsync(LockMode.Exclusive, wait, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.LockHeld)
        {
            return false;
        }
    }
}

using Actors.Locks;
using Medallion.Threading;

namespace DistributedLock.Actors;

/// <summary>
/// A read lock that can be upgraded to the write lock without releasing it. An upgrade waits for the other readers, at the head of the queue.
/// The lock is held until this handle is disposed of. A forgotten handle releases its lock when it is garbage-collected.
/// </summary>
public sealed class ActorsDistributedLockUpgradeableHandle : IDistributedLockUpgradeableHandle
{
    private readonly ActorsDistributedLockHandle _handle;
    private readonly string _name;
    private volatile bool _upgraded;

    internal ActorsDistributedLockUpgradeableHandle(LockHandle held, string name)
    {
        _handle = new ActorsDistributedLockHandle(held);
        _name = name;
    }

    /// <inheritdoc cref="ActorsDistributedLockHandle.FencingToken"/>
    public long FencingToken => _handle.FencingToken;

    /// <inheritdoc cref="ActorsDistributedLockHandle.HandleLostToken"/>
    public CancellationToken HandleLostToken => _handle.HandleLostToken;

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">The lock was already upgraded.</exception>
    /// <exception cref="ObjectDisposedException">The lock has been released.</exception>
    public bool TryUpgradeToWriteLock(TimeSpan timeout = default, CancellationToken cancellationToken = default)
        => SyncCalls.Wait(TryUpgradeToWriteLockAsync(timeout, cancellationToken));

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">The lock was already upgraded.</exception>
    /// <exception cref="ObjectDisposedException">The lock has been released.</exception>
    public void UpgradeToWriteLock(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
        => SyncCalls.Wait(UpgradeToWriteLockAsync(timeout, cancellationToken));

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">The lock was already upgraded.</exception>
    /// <exception cref="ObjectDisposedException">The lock has been released.</exception>
    public ValueTask<bool> TryUpgradeToWriteLockAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        var wait = Timeouts.Wait(timeout, nameof(timeout));
        var held = Reader();
        return cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<bool>(cancellationToken)
            : new(UpgradeAsync(held, wait, cancellationToken));
    }

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">The lock was already upgraded.</exception>
    /// <exception cref="ObjectDisposedException">The lock has been released.</exception>
    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var wait = Timeouts.Wait(timeout ?? Timeout.InfiniteTimeSpan, nameof(timeout));
        var held = Reader();
        return cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled(cancellationToken)
            : new(AcquireOrThrowAsync(held, wait, cancellationToken));
    }

    /// <summary>Releases the lock. Can be repeated.</summary>
    public void Dispose() => _handle.Dispose();

    /// <summary>Releases the lock. Can be repeated.</summary>
    public ValueTask DisposeAsync() => _handle.DisposeAsync();

    private LockHandle Reader()
        => _handle.Live() is var held && !_upgraded ? held : throw new InvalidOperationException($"The lock '{_name}' was already upgraded.");

    private async Task<bool> UpgradeAsync(LockHandle held, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (!await LockExceptions.TranslateAsync(_name, held.TryUpgradeAsync(wait, cancellationToken)).ConfigureAwait(false)) return false;
        return _upgraded = true;
    }

    private async Task AcquireOrThrowAsync(LockHandle held, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (await UpgradeAsync(held, wait, cancellationToken).ConfigureAwait(false)) return;
        throw LockTimeouts.Create($"Other readers did not release the lock '{_name}' within {wait.TotalSeconds} s. It is held as before.");
    }
}

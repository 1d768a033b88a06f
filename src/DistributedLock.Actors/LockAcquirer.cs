using Actors;
using Actors.Locks;
using Medallion.Threading;

namespace DistributedLock.Actors;

/// <summary>Implements the four acquire methods that every lock of DistributedLock has.</summary>
/// <typeparam name="THandle">The type of the handle.</typeparam>
/// <param name="name">The name of the lock, for messages.</param>
/// <param name="attempt">Acquires the lock, or returns null if that takes longer than the wait.</param>
/// <param name="wrap">Creates the handle.</param>
internal sealed class LockAcquirer<THandle>(
    string name, Func<TimeSpan, CancellationToken, Task<LockHandle?>> attempt, Func<LockHandle, THandle> wrap)
    where THandle : class
{
    internal THandle? Try(TimeSpan timeout, CancellationToken cancellationToken) => SyncCalls.Wait(TryAsync(timeout, cancellationToken));

    internal THandle Acquire(TimeSpan? timeout, CancellationToken cancellationToken) => SyncCalls.Wait(AcquireAsync(timeout, cancellationToken));

    internal ValueTask<THandle?> TryAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var wait = Timeouts.Wait(timeout, nameof(timeout));
        return cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<THandle?>(cancellationToken)
            : new(WrapAsync(attempt(wait, cancellationToken)));
    }

    internal ValueTask<THandle> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var wait = Timeouts.Wait(timeout ?? Timeout.InfiniteTimeSpan, nameof(timeout));
        return cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<THandle>(cancellationToken)
            : new(WrapOrThrowAsync(attempt(wait, cancellationToken), wait));
    }

    // The attempt begins outside of an async method, so that the lock is reentrant for the user's method in a LockScope.
    private async Task<THandle?> WrapAsync(Task<LockHandle?> acquiring)
        => await LockExceptions.TranslateAsync(name, acquiring).ConfigureAwait(false) is { } held ? wrap(held) : null;

    private async Task<THandle> WrapOrThrowAsync(Task<LockHandle?> acquiring, TimeSpan wait)
        => await WrapAsync(acquiring).ConfigureAwait(false)
            ?? throw LockTimeouts.Create($"The lock '{name}' was not available within {wait.TotalSeconds} s.");
}

/// <summary>The client, name and settings of a lock of any kind.</summary>
internal sealed class LockSource
{
    private readonly ActorsClient _client;
    private readonly LockRequest _request;

    /// <param name="client">The client to use.</param>
    /// <param name="kind">One of the kinds of <see cref="LockKeys"/>.</param>
    /// <param name="name">Any text.</param>
    /// <param name="request">The owner, the TTL and other settings; null for <see cref="LockRequest.Default"/>.</param>
    internal LockSource(ActorsClient client, string kind, string name, LockRequest? request)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(name);
        _client = client;
        _request = request ?? LockRequest.Default;
        Name = name;
        Key = LockKeys.Of(kind, name);
    }

    internal string Name { get; }

    internal string Key { get; }

    internal LockAcquirer<IDistributedSynchronizationHandle> Acquirer(LockMode mode, int? permits = null)
        => new(Name, (wait, cancellationToken) => TryAsync(mode, permits, wait, cancellationToken), held => new ActorsDistributedLockHandle(held));

    internal LockAcquirer<IDistributedLockUpgradeableHandle> UpgradeableAcquirer() => new(
        Name,
        (wait, cancellationToken) => TryAsync(LockMode.Upgradeable, permits: null, wait, cancellationToken),
        held => new ActorsDistributedLockUpgradeableHandle(held, Name));

    private Task<LockHandle?> TryAsync(LockMode mode, int? permits, TimeSpan wait, CancellationToken cancellationToken)
        => _client.Locks.TryAcquireAsync(Key, _request with { Mode = mode, Permits = permits }, wait, cancellationToken);
}

/// <summary>Translates refusals into the exceptions that callers of DistributedLock expect. Others stay as they are.</summary>
internal static class LockExceptions
{
    internal static async Task<T> TranslateAsync<T>(string name, Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.LockModeConflict)
        {
            throw new InvalidOperationException($"The lock '{name}' is in use in another way: {refused.Message}", refused);
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.Deadlock or ActorsErrorCode.UpgradeConflict)
        {
            throw new DeadlockException(refused.Message, refused);
        }
    }
}

/// <summary>Validates timeouts as DistributedLock does: 0 to <see cref="int.MaxValue"/> ms, or -1 ms for infinite.</summary>
internal static class Timeouts
{
    internal static TimeSpan Wait(TimeSpan timeout, string name)
    {
        if (timeout == Timeout.InfiniteTimeSpan) return Timeout.InfiniteTimeSpan;
        return timeout >= TimeSpan.Zero && timeout.TotalMilliseconds <= int.MaxValue
            ? timeout
            : throw new ArgumentOutOfRangeException(name, timeout, $"Use a timeout of 0 to {int.MaxValue} ms, or -1 ms for infinite.");
    }
}

/// <summary>Blocks the caller's thread until a call has finished.</summary>
internal static class SyncCalls
{
    // This cannot deadlock, because the client never resumes on its caller's context.
    internal static T Wait<T>(ValueTask<T> call) => call.AsTask().GetAwaiter().GetResult();

    internal static void Wait(ValueTask call) => call.AsTask().GetAwaiter().GetResult();
}

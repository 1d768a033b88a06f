using System.Collections.Immutable;
using System.Text;
using Actors.Calls;
using Actors.Sessions;
using Microsoft.Extensions.Logging;

namespace Actors.Locks;

/// <summary>Acquires and manages locks. Thread-safe.</summary>
public sealed class LockClient
{
    private const int SessionsMax = 3;

    private readonly LockCalls _calls;
    private readonly TimeProvider _time;
    private readonly ClientSessions _sessions;

    internal LockClient(GrainCalls calls, TimeProvider time, ClientSessions sessions)
    {
        _calls = new LockCalls(calls, time);
        _time = time;
        _sessions = sessions;
        Logger = calls.Logger;
    }

    /// <inheritdoc cref="GrainCalls.Logger"/>
    internal ILogger Logger { get; }

    /// <summary>Acquires a lock and keeps it until the handle is disposed of.</summary>
    /// <param name="name">The name of the lock: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="request">How to hold the lock; null for <see cref="LockRequest.Default"/>.</param>
    /// <param name="wait">
    /// How long to wait in the queue. Zero does not wait, and <see cref="Timeout.InfiniteTimeSpan"/> waits without a limit.
    /// </param>
    /// <param name="cancellationToken">Cancels the request, which then leaves the queue.</param>
    /// <returns>The handle, or null if the lock did not become available in time.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The wait is negative, or longer than 2,147,483,647 ms. Thrown synchronously.</exception>
    /// <exception cref="ActorsException">
    /// The request is invalid, the queue is full, the service does not answer, or it is <see cref="ActorsErrorCode.Recovering"/>.
    /// </exception>
    public Task<LockHandle?> TryAcquireAsync(
        string name, LockRequest? request = null, TimeSpan wait = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        CheckWait(wait);
        return cancellationToken.IsCancellationRequested
            ? Task.FromCanceled<LockHandle?>(cancellationToken)
            : ScopedCall.RunAsync(call => TryAsync(name, request ?? LockRequest.Default, call, wait, cancellationToken));
    }

    /// <summary>Like <see cref="TryAcquireAsync"/>, but throws if the lock does not become available in time.</summary>
    /// <inheritdoc cref="TryAcquireAsync" path="/param"/>
    /// <exception cref="ArgumentOutOfRangeException">The wait is negative, or longer than 2,147,483,647 ms. Thrown synchronously.</exception>
    /// <exception cref="TimeoutException">The lock did not become available in time.</exception>
    /// <exception cref="ActorsException">
    /// The request is invalid, the queue is full, the service does not answer, or it is <see cref="ActorsErrorCode.Recovering"/>.
    /// </exception>
    public Task<LockHandle> AcquireAsync(
        string name, LockRequest? request = null, TimeSpan wait = default, CancellationToken cancellationToken = default)
        => OrTimeoutAsync(TryAcquireAsync(name, request, wait, cancellationToken), $"lock '{name}' was", wait);

    /// <summary>
    /// Acquires all of the locks or none. All callers acquire them in the same order, whatever the order of the names, to avoid deadlocks.
    /// </summary>
    /// <param name="names">The names of the locks. Duplicates are ignored.</param>
    /// <param name="request">How to hold the locks; null for <see cref="LockRequest.Default"/>.</param>
    /// <param name="wait">How long to wait for all of them together. Zero and infinite are allowed, as for one lock.</param>
    /// <param name="cancellationToken">Cancels the request and releases the locks that were acquired.</param>
    /// <returns>The handle, or null if one of the locks did not become available in time.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The wait is negative, or longer than 2,147,483,647 ms. Thrown synchronously.</exception>
    /// <exception cref="ActorsException">A request is invalid, a queue is full, or the service does not answer.</exception>
    public Task<LockSetHandle?> TryAcquireAllAsync(
        IEnumerable<string> names, LockRequest? request = null, TimeSpan wait = default, CancellationToken cancellationToken = default)
    {
        CheckWait(wait);
        ImmutableArray<string> sorted = [.. names.Distinct(StringComparer.Ordinal).OrderBy(Encoding.UTF8.GetBytes, Utf8Order)];
        if (sorted.IsEmpty) throw new ArgumentException("The list of lock names is empty. Name at least one lock.", nameof(names));
        return cancellationToken.IsCancellationRequested
            ? Task.FromCanceled<LockSetHandle?>(cancellationToken)
            : ScopedCall.RunAsync(call => TryAllAsync(sorted, request ?? LockRequest.Default, call, wait, cancellationToken));
    }

    /// <summary>Like <see cref="TryAcquireAllAsync"/>, but throws if the locks do not become available in time.</summary>
    /// <inheritdoc cref="TryAcquireAllAsync" path="/param"/>
    /// <exception cref="ArgumentOutOfRangeException">The wait is negative, or longer than 2,147,483,647 ms. Thrown synchronously.</exception>
    /// <exception cref="TimeoutException">One of the locks did not become available in time.</exception>
    /// <exception cref="ActorsException">A request is invalid, a queue is full, or the service does not answer.</exception>
    public Task<LockSetHandle> AcquireAllAsync(
        IEnumerable<string> names, LockRequest? request = null, TimeSpan wait = default, CancellationToken cancellationToken = default)
        => OrTimeoutAsync(TryAcquireAllAsync(names, request, wait, cancellationToken), "locks were", wait);

    /// <summary>
    /// Acquires a lock without a handle. The caller renews the lease itself. Repeating the command's request id returns the same lease while it
    /// lives. A caller that cancels should call <see cref="CancelRequestAsync"/>.
    /// </summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.LockHeld"/> with details of the holder, or another refusal.</exception>
    /// <example>
    /// <code>
    /// var request = new AcquireLock { RequestId = Guid.NewGuid().ToString(), Owner = "me", Ttl = TimeSpan.FromSeconds(30) };
    /// var lease = await actors.Locks.AcquireLeaseAsync("report", request, wait: TimeSpan.Zero);
    /// await actors.Locks.RenewLeaseAsync("report", lease.LeaseId);
    /// await actors.Locks.ConvertLeaseAsync("report", lease.LeaseId, lease.FencingToken, LockMode.Shared);
    /// Refusal? stale = await actors.Locks.CheckAsync("report", lease.FencingToken);  // Null while the token is current.
    /// await actors.Locks.ReleaseLeaseAsync("report", lease.LeaseId);
    /// await actors.Locks.CancelRequestAsync("report", request.RequestId);            // After a cancelled acquire. Never throws.
    /// </code>
    /// </example>
    public Task<LockGrant> AcquireLeaseAsync(string name, AcquireLock command, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return _calls.AcquireAsync(name, command, wait, cancellationToken);
    }

    /// <summary>Renews a lease. A null TTL uses the TTL of the request again.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.LeaseExpired"/>: the lease has ended. Stop the work that it protects.</exception>
    public Task<LockGrant> RenewLeaseAsync(string name, string leaseId, TimeSpan? ttl = null, CancellationToken cancellationToken = default)
        => _calls.RenewAsync(name, new RenewLock(leaseId, ttl), cancellationToken);

    /// <summary>Releases a lease, or cancels a waiting request. Can be repeated.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.LeaseExpired"/>: the lease had already ended in another way.</exception>
    public Task ReleaseLeaseAsync(string name, string leaseId, CancellationToken cancellationToken = default)
        => _calls.ReleaseAsync(name, new ReleaseLock(leaseId), cancellationToken);

    /// <summary>Cancels a request, and releases its lease if it was granted. Never throws: if the call fails, the lease ends with its TTL.</summary>
    public Task CancelRequestAsync(string name, string requestId) => ReleaseAsync(name, requestId, session: null);

    /// <summary>
    /// Changes the mode of a lease without releasing the lock; see <see cref="ConvertLock"/>. An upgrade waits at the head of the queue and gets a
    /// new fencing token.
    /// </summary>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.LockHeld"/>: the other readers did not release the lock in time, and the lease is unchanged.
    /// <see cref="ActorsErrorCode.UpgradeConflict"/>, <see cref="ActorsErrorCode.LeaseExpired"/>, or another refusal.
    /// </exception>
    public Task<LockGrant> ConvertLeaseAsync(
        string name, string leaseId, long fencingToken, LockMode mode, TimeSpan wait = default, CancellationToken cancellationToken = default)
        => _calls.ConvertAsync(name, new ConvertLock { LeaseId = leaseId, FencingToken = fencingToken, Mode = mode }, wait, cancellationToken);

    /// <summary>Asks a holder to release its lease. After the grace period the lease can no longer be renewed, and expires. Can be repeated.</summary>
    /// <param name="name">The name of the lock.</param>
    /// <param name="fencingToken">The fencing token of the lease.</param>
    /// <param name="reason">The reason, shown to the holder and in the history: 1 to 512 characters.</param>
    /// <param name="grace">How long the holder has to release the lease: 0 to 24 h.</param>
    /// <param name="cancellationToken">Stops waiting for the answer.</param>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.PreconditionFailed"/>: no current lease has this token.</exception>
    public Task RevokeAsync(string name, long fencingToken, string reason, TimeSpan grace, CancellationToken cancellationToken = default)
        => _calls.RevokeAsync(name, new RevokeLock(fencingToken, reason, grace), cancellationToken);

    /// <summary>Changes the number of permits of a semaphore, also while it is in use. All present leases stay.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.LockModeConflict"/>: the lock is in use as a reader-writer lock.</exception>
    public Task SetPermitsAsync(string name, int permits, CancellationToken cancellationToken = default)
        => _calls.SetPermitsAsync(name, new SetLockPermits(permits), cancellationToken);

    /// <summary>Ends a lease at once. Its holder may still trust the lease until its TTL has passed.</summary>
    /// <param name="name">The name of the lock.</param>
    /// <param name="fencingToken">The fencing token of the lease. No other lease is broken.</param>
    /// <param name="reason">The reason, shown in the history: 1 to 512 characters.</param>
    /// <param name="cancellationToken">Stops waiting for the answer.</param>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.PreconditionFailed"/>: no current lease has this token.</exception>
    public Task BreakAsync(string name, long fencingToken, string reason, CancellationToken cancellationToken = default)
        => _calls.BreakAsync(name, new BreakLock(fencingToken, reason), cancellationToken);

    /// <summary>Returns null if the fencing token belongs to a current lease, otherwise the refusal.</summary>
    public Task<Refusal?> CheckAsync(string name, long fencingToken, CancellationToken cancellationToken = default)
        => _calls.CheckAsync(name, new CheckLock(fencingToken), cancellationToken);

    /// <summary>Describes a lock, with its waiters and its history if <paramref name="query"/> requests them.</summary>
    public Task<LockDescription> DescribeAsync(string name, DescribeLock? query = null, CancellationToken cancellationToken = default)
        => _calls.DescribeAsync(name, query ?? new DescribeLock(), cancellationToken);

    /// <summary>Returns one page of locks by name, as they were last stored.</summary>
    /// <exception cref="ActorsException">The request or its cursor is invalid, or the service does not answer.</exception>
    public Task<Page<LockDescription>> ListAsync(ListLocks request, CancellationToken cancellationToken = default)
        => _calls.ListAsync(request, cancellationToken);

    /// <summary>
    /// Releases a lease or cancels a request. For a lease of a session the release is repeated until it succeeds, and may be answered before it is
    /// durable. A lease with a TTL of its own ends anyway.
    /// </summary>
    internal async Task ReleaseAsync(string name, string leaseId, ClientSession? session)
    {
        var release = new ReleaseLock(leaseId, Early: session is not null);
        if (await TryReleaseAsync(name, release).ConfigureAwait(false) || session is null) return;
        _ = session.RetryAsync(() => TryReleaseAsync(name, release));
    }

    private static Comparer<byte[]> Utf8Order { get; } = Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));

    internal static void CheckWait(TimeSpan wait)
    {
        if (wait == Timeout.InfiniteTimeSpan || (wait >= TimeSpan.Zero && wait.TotalMilliseconds <= int.MaxValue)) return;
        throw new ArgumentOutOfRangeException(nameof(wait), wait, "Use a wait of 0 to 2,147,483,647 ms, or Timeout.InfiniteTimeSpan.");
    }

    private static async Task<T> OrTimeoutAsync<T>(Task<T?> acquiring, string what, TimeSpan wait)
        where T : class
        => await acquiring.ConfigureAwait(false)
            ?? throw LockTimeouts.Create(
                $"The {what} not available within {wait.TotalSeconds} s. Wait longer, or use DescribeAsync to see the holder.");

    private async Task<LockSetHandle?> TryAllAsync(
        ImmutableArray<string> names, LockRequest request, ScopedCall? call, TimeSpan wait, CancellationToken cancellationToken)
    {
        // Deadlocks are detected between scopes, so locks that are acquired together need one.
        using var own = LockScope.Current is null ? LockScope.Begin() : null;
        var started = _time.GetTimestamp();
        var handles = ImmutableArray.CreateBuilder<LockHandle>(names.Length);
        try
        {
            foreach (var name in names)
            {
                var handle = await TryAsync(name, request, call, Left(wait, started), cancellationToken).ConfigureAwait(false);
                if (handle is null) return null;
                handles.Add(handle);
            }

            return new LockSetHandle(handles.DrainToImmutable());
        }
        finally
        {
            // Empty if all locks were acquired.
            await LockSetHandle.ReleaseAsync(handles).ConfigureAwait(false);
        }
    }

    private async Task<LockHandle?> TryAsync(
        string name, LockRequest request, ScopedCall? call, TimeSpan wait, CancellationToken cancellationToken)
    {
        var scope = LockScope.Current;
        if (request.Mode != LockMode.Exclusive) call = null;
        if (call is not null && scope?.Share(this, name, call) is { } shared) return new LockHandle(shared, call);
        if (call is not null && wait != TimeSpan.Zero) scope?.RefuseWaitForCaller(this, name);
        var started = _time.GetTimestamp();
        for (var sessions = 1; ; sessions++)
        {
            var left = Left(wait, started);
            try
            {
                var held = request.Lease == LockLeaseKind.Session
                    ? await TrySessionAsync(name, request.Command(scope), left, cancellationToken).ConfigureAwait(false)
                    : await TryPrivateAsync(name, request.Command(scope), left, cancellationToken).ConfigureAwait(false);
                if (held is not null)
                {
                    if (call is not null) scope?.Keep(this, held, call);
                    return new LockHandle(held, call);
                }
            }
            catch (ActorsException refused) when (refused.Code == ActorsErrorCode.SessionEnded && sessions < SessionsMax)
            {
                // The session ended during the request. The next attempt opens another one.
                continue;
            }

            if (wait != Timeout.InfiniteTimeSpan && _time.GetElapsedTime(started) >= wait) return null;
        }
    }

    /// <summary>Makes one request under the process's session; null if the lock is not available, or if the session was lost meanwhile.</summary>
    private async Task<HeldLock?> TrySessionAsync(string name, AcquireLock command, TimeSpan wait, CancellationToken cancellationToken)
    {
        var session = await _sessions.GetAsync(cancellationToken).ConfigureAwait(false);
        var signals = session.Add(name, command.RequestId);
        HeldLock? held = null;
        try
        {
            if (await RequestAsync(name, command with { Session = session.Id }, session, wait, cancellationToken).ConfigureAwait(false) is { } grant)
            {
                held = new HeldLock(this, name, grant, session, signals);
            }
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.SessionEnded)
        {
            session.End();
            throw;
        }
        finally
        {
            if (held is null) session.Remove(signals);
        }

        if (held is null || !signals.Lost.IsCancellationRequested) return held;
        await held.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>Makes one request with a TTL of its own; null if the lock is not available, or if the grant arrived too late to be trusted.</summary>
    private async Task<HeldLock?> TryPrivateAsync(string name, AcquireLock command, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (await RequestAsync(name, command, session: null, wait, cancellationToken).ConfigureAwait(false) is not { } grant) return null;
        if (_time.GetTimestamp() < grant.Deadline) return new HeldLock(this, name, grant, command.Ttl, _time);
        await ReleaseAsync(name, grant.LeaseId, session: null).ConfigureAwait(false);
        return null;
    }

    private async Task<LockGrant?> RequestAsync(
        string name, AcquireLock command, ClientSession? session, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            return await _calls.AcquireAsync(name, command, wait, cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.LockHeld or ActorsErrorCode.LeaseExpired)
        {
            if (refused.AttemptUnanswered) _ = ReleaseAsync(name, command.RequestId, session);
            return null;
        }
        catch (Exception exception) when (exception is OperationCanceledException or ActorsException { AttemptUnanswered: true } or ActorsException { IsTransient: true })
        {
            // Only this call knows the request id, so no other caller could release the lock if it is still granted.
            _ = ReleaseAsync(name, command.RequestId, session);
            throw;
        }
    }

    private TimeSpan Left(TimeSpan wait, long started)
    {
        if (wait == Timeout.InfiniteTimeSpan) return wait;
        var left = wait - _time.GetElapsedTime(started);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>Sends one release. False if its outcome is unknown, so that it has to be repeated.</summary>
    private async Task<bool> TryReleaseAsync(string name, ReleaseLock release)
    {
        try
        {
            await _calls.ReleaseAsync(name, release, CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (ActorsException exception)
        {
            return !exception.IsTransient;
        }
    }
}

using Actors.Sagas;
using Microsoft.Extensions.Logging;

namespace Actors.RateLimits;

/// <summary>
/// The calls of one silo that wait for one rate limit, the oldest request first. One loop asks the pool for all of them.
/// </summary>
internal sealed partial class PermitQueue(StepRateLimit limit, IPermitPoolGrain pool, ILogger logger)
{
    /// <summary>The queue has room for the calls of this many seconds. Further sagas store a delay, which needs no memory.</summary>
    private const int QueuedSeconds = 10;

    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan BacklogMax = TimeSpan.FromHours(1);
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly Guid _id = Guid.NewGuid();
    private readonly long _created = Time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly SortedSet<Waiter> _waiters = new(Comparer<Waiter>.Create((one, other) => one.Rank.CompareTo(other.Rank)));
    private readonly List<StepPermit> _granted = [];
    private TaskCompletionSource? _arrival;
    private TimeSpan _backlogEnd;
    private long _arrivals;
    private bool _isRunning;

    /// <summary>Whether the last call of the pool has failed.</summary>
    internal bool IsUnreachable { get; private set; }

    /// <summary>Waits for a permit. Returns null if older requests fill the queue, it takes too long, or it is interrupted.</summary>
    /// <param name="since">Since when the saga has been at this request.</param>
    /// <param name="interrupted">Ends the wait.</param>
    internal async Task<StepPermit?> TakeAsync(DateTimeOffset since, CancellationToken interrupted)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        waiting.CancelAfter(QueueTimeMax);
        var waiter = Enqueue(since);
        using var leaving = waiting.Token.Register(() => Dismiss(waiter));
        return await waiter.Permit.Task.ConfigureAwait(false);
    }

    /// <summary>Returns when a request without a permit should come back. Such requests come back at the rate of the limit.</summary>
    internal TimeSpan Postpone()
    {
        lock (_lock)
        {
            var now = Time.GetElapsedTime(_created);
            var ticks = Math.Clamp((_backlogEnd - now).Ticks, SagaDelays.StoredMin.Ticks, BacklogMax.Ticks);
            var delay = TimeSpan.FromTicks(ticks) + (PermitPool.Window / limit.PerSecond);
            _backlogEnd = now + delay;
            return delay;
        }
    }

    private Waiter Enqueue(DateTimeOffset since)
    {
        lock (_lock)
        {
            var waiter = new Waiter((since, _arrivals++));
            _waiters.Add(waiter);
            if (_waiters.Count > QueuedSeconds * limit.PerSecond) Dismiss(_waiters.Max!);
            _arrival?.TrySetResult();
            if (_isRunning) return waiter;

            // The loop works for all sagas, so it must not keep the trace and the context of this one.
            _isRunning = true;
            ThreadPool.UnsafeQueueUserWorkItem(static queue => _ = queue.RunAsync(), this, preferLocal: false);
            return waiter;
        }
    }

    private void Dismiss(Waiter waiter)
    {
        lock (_lock)
        {
            if (_waiters.Remove(waiter)) waiter.Permit.SetResult(null);
        }
    }

    private async Task RunAsync()
    {
        while (NextExchange() is { } exchange)
        {
            var askedAt = Time.GetTimestamp();
            var grant = await ExchangeAsync(exchange).ConfigureAwait(false);
            Distribute(grant, askedAt);

            var isServed = !IsUnreachable && grant.Count == exchange.Wanted;
            var pause = TimeSpan.FromTicks(Math.Clamp(grant.Wait.Ticks, PauseMin.Ticks, PauseMax.Ticks));
            await (isServed ? Task.WhenAny(NextArrival(), Task.Delay(PauseMax)) : Task.Delay(pause)).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null, and ends the loop, if no call waits and all permits are back.</summary>
    private PermitExchange? NextExchange()
    {
        lock (_lock)
        {
            if (_waiters.Count == 0 && _granted.Count == 0)
            {
                // The requests of the backlog would have kept the queue filled, so they were cancelled or went to other silos.
                _backlogEnd = TimeSpan.Zero;
                _isRunning = false;
                return null;
            }

            var permits = _granted.ConvertAll(permit => (Permit: permit, Returned: permit.TryReturn()));
            _granted.Clear();
            _granted.AddRange(permits.Where(one => one.Returned is null).Select(one => one.Permit));
            var returned = permits.Select(one => one.Returned).OfType<ReturnedPermit>();
            return new PermitExchange(_id, limit.PerSecond, _waiters.Count, [.. returned]);
        }
    }

    /// <summary>A failed call grants nothing. The permits that it has returned or taken are free when their leases end.</summary>
    private async Task<PermitGrant> ExchangeAsync(PermitExchange exchange)
    {
        try
        {
            // The permits of a later reply would have expired.
            using var timeout = new CancellationTokenSource(PermitPool.Validity);
            var grant = await pool.ExchangeAsync(exchange, timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(false);
            IsUnreachable = false;
            return grant;
        }
        catch (Exception exception)
        {
            if (exchange.Wanted == 0) return default;
            if (!IsUnreachable) LogUnreachable(exception, limit.Name);
            IsUnreachable = true;
            return new PermitGrant(FirstId: 0, Count: 0, Wait: PauseMax);
        }
    }

    private void Distribute(PermitGrant grant, long askedAt)
    {
        lock (_lock)
        {
            for (var i = 0; i < grant.Count; i++)
            {
                var permit = new StepPermit(grant.FirstId + i, askedAt, Time);
                _granted.Add(permit);
                if (_waiters.Min is { } waiter && _waiters.Remove(waiter)) waiter.Permit.SetResult(permit);
                else permit.Dispose();
            }
        }
    }

    private Task NextArrival()
    {
        lock (_lock)
        {
            _arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _waiters.Count > 0 ? Task.CompletedTask : _arrival.Task;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The rate limit '{Limit}' does not answer. Its steps and jobs wait until it does.")]
    private partial void LogUnreachable(Exception exception, string limit);

    private sealed class Waiter((DateTimeOffset Since, long Arrival) rank)
    {
        internal (DateTimeOffset Since, long Arrival) Rank => rank;

        internal TaskCompletionSource<StepPermit?> Permit { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

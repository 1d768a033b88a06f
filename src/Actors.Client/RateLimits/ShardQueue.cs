namespace Actors.RateLimits;

/// <summary>Sends requests to a shard, once.</summary>
internal delegate Task<PermitReply[]> ShardCall(string shard, PermitRequest[] requests, CancellationToken cancellationToken);

/// <summary>The shard's reply, or why there is none.</summary>
internal readonly record struct ShardAnswer(PermitReply Reply, Refusal? Failure = null);

/// <summary>
/// Has one call to a shard in flight, and sends the requests that arrive meanwhile together in the next. After a call has failed, it
/// answers at once with that failure, until the shard responds again.
/// </summary>
internal sealed class ShardQueue(string shard, ShardCall call, TimeSpan timeout, TimeProvider time)
{
    private const int WaitingMax = 10_000;

    private static readonly TimeSpan ProbeDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProbingWithoutRequests = TimeSpan.FromSeconds(30);

    internal static readonly Refusal TooMany = new(
        ActorsErrorCode.Overloaded, "Too many requests of this process are waiting for rate limits. Try again later.");

    private readonly Lock _gate = new();
    private List<Waiter> _waiting = [];
    private bool _isSending;
    private Refusal? _outage;
    private long _lastAsked;

    internal Task<ShardAnswer> AskAsync(PermitRequest request)
    {
        var waiter = new Waiter(request);
        lock (_gate)
        {
            _lastAsked = time.GetTimestamp();
            if (_outage is not null) return Task.FromResult(new ShardAnswer(default, _outage));
            if (_waiting.Count >= WaitingMax) return Task.FromResult(new ShardAnswer(default, TooMany));

            _waiting.Add(waiter);
            if (_isSending) return waiter.Task;
            _isSending = true;
        }

        // Without the caller's context: the calls belong neither to its trace nor to its name.
        ThreadPool.UnsafeQueueUserWorkItem(static queue => _ = queue.SendAllAsync(), this, preferLocal: false);
        return waiter.Task;
    }

    private async Task SendAllAsync()
    {
        while (TakeBatch() is { } batch)
        {
            if (await TrySendAsync(batch).ConfigureAwait(false) is not { } failure) continue;

            BeginOutage(batch, failure);
            await ProbeAsync().ConfigureAwait(false);
            lock (_gate) _outage = null;
        }
    }

    private List<Waiter>? TakeBatch()
    {
        lock (_gate)
        {
            _isSending = _waiting.Count > 0;
            if (!_isSending) return null;

            var batch = _waiting;
            _waiting = [];
            return batch;
        }
    }

    /// <summary>Answers the waiters, or returns why the shard did not.</summary>
    private async Task<Refusal?> TrySendAsync(List<Waiter> batch)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        try
        {
            var replies = await call(shard, [.. batch.Select(waiter => waiter.Request)], deadline.Token).ConfigureAwait(false);
            for (var i = 0; i < batch.Count; i++) batch[i].TrySetResult(new ShardAnswer(replies[i]));
            return null;
        }
        catch (OperationCanceledException)
        {
            return Unavailable("The cluster did not respond in time.");
        }
        catch (Exception exception)
        {
            // Whatever went wrong, the waiters need their fallback. They get the cause with it.
            return Unavailable($"The call failed: {(exception.InnerException ?? exception).GetType().Name}.");
        }
    }

    private void BeginOutage(List<Waiter> batch, Refusal failure)
    {
        lock (_gate)
        {
            _outage = failure;
            batch.AddRange(_waiting);
            _waiting.Clear();
        }

        foreach (var waiter in batch) waiter.TrySetResult(new ShardAnswer(default, failure));
    }

    /// <summary>Ends when the shard responds, or when nobody asks any more, such as after the host has stopped.</summary>
    private async Task ProbeAsync()
    {
        while (await TrySendAsync([]).ConfigureAwait(false) is not null)
        {
            if (time.GetElapsedTime(Volatile.Read(ref _lastAsked)) > ProbingWithoutRequests) return;
            await Task.Delay(ProbeDelay, time).ConfigureAwait(false);
        }
    }

    private static Refusal Unavailable(string cause)
        => new(ActorsErrorCode.Unavailable, $"The rate limit was not decided. {cause} The permits may have been taken. Try again.");

    private sealed class Waiter(PermitRequest request)
        : TaskCompletionSource<ShardAnswer>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal PermitRequest Request => request;
    }
}

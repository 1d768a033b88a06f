using Actors.RateLimits;

namespace Actors.Jobs;

/// <summary>Gets the permits of one rate limit before the jobs that use them are pulled, so that no job waits for one in memory.</summary>
/// <param name="queue">The silo's queue for that limit, which steps use too.</param>
/// <param name="onArrival">Is called when a permit has arrived.</param>
internal sealed class PermitStock(PermitQueue queue, Action onArrival) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Queue<StepPermit> _permits = [];
    private CancellationTokenSource _orders = new();
    private int _ordered;

    internal int Count
    {
        get
        {
            lock (_lock) return _permits.Count;
        }
    }

    internal StepPermit? Take()
    {
        lock (_lock) return _permits.TryDequeue(out var permit) ? permit : null;
    }

    /// <summary>Asks for further permits until it has or expects this many. For none, it returns all that it has.</summary>
    /// <param name="wanted">The number of permits.</param>
    /// <param name="since">The time of the oldest job. Steps that have waited longer come first.</param>
    internal void Order(int wanted, DateTimeOffset since)
    {
        if (wanted == 0)
        {
            Clear();
            return;
        }

        int missing;
        lock (_lock)
        {
            while (_permits.TryPeek(out var first) && !first.IsValid) _permits.Dequeue().Dispose();
            missing = Math.Max(0, wanted - _ordered - _permits.Count);
            _ordered += missing;
        }

        for (var i = 0; i < missing; i++) _ = FetchAsync(since, _orders.Token);
    }

    public void Dispose()
    {
        Clear();
        _orders.Dispose();
    }

    private void Clear()
    {
        if (Volatile.Read(ref _ordered) > 0)
        {
            using var open = _orders;
            _orders = new CancellationTokenSource();
            open.Cancel();
        }

        while (Take() is { } permit) permit.Dispose();
    }

    private async Task FetchAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        var permit = await queue.TakeAsync(since, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _ordered--;
            if (permit is not null) _permits.Enqueue(permit);
        }

        // After a refusal, the next poll orders again.
        if (permit is not null) onArrival();
    }
}

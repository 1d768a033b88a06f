namespace Actors.RateLimits;

/// <summary>Decides who gets the permits of one rate limit of steps. It reads no clock. The README has the argument.</summary>
/// <param name="opensAt">When the permits of an earlier activation have run out.</param>
/// <param name="firstId">The number of the first permit. No earlier activation may have used it or the following ones.</param>
internal sealed class PermitPool(TimeSpan opensAt, long firstId)
{
    /// <summary>The span in which a service counts requests.</summary>
    internal static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    /// <summary>How long after a silo has asked for a permit a call can begin with it.</summary>
    internal static readonly TimeSpan Validity = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long after its beginning a call without an answer is taken to have reached its service. The first requests of a process can take
    /// seconds on a busy machine.
    /// </summary>
    internal static readonly TimeSpan Transit = TimeSpan.FromSeconds(5);

    /// <summary>When a permit is free again although nobody has returned it.</summary>
    internal static readonly TimeSpan Lease = Validity + Transit + Window;

    /// <summary>A queue that has not asked for this long loses its place in the line. Its silo may have died.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    private readonly HashSet<long> _taken = [];
    private readonly PriorityQueue<long, TimeSpan> _freeAt = new();
    private readonly OrderedDictionary<Guid, TimeSpan> _line = [];
    private long _nextId = firstId;

    internal PermitGrant Exchange(PermitExchange exchange, TimeSpan now)
    {
        foreach (var permit in exchange.Returned.Where(permit => _taken.Contains(permit.Id))) _freeAt.Enqueue(permit.Id, now + permit.Rest);
        FreePermits(now);

        var hasTurn = JoinLine(exchange, now) && now >= opensAt;
        var count = hasTurn ? Math.Clamp(exchange.PerSecond - _taken.Count, 0, exchange.Wanted) : 0;
        var first = _nextId;
        for (var i = 0; i < count; i++)
        {
            _taken.Add(_nextId);
            _freeAt.Enqueue(_nextId++, now + Lease);
        }

        if (count > 0) _line.Remove(exchange.Queue);
        if (count < exchange.Wanted) _line[exchange.Queue] = now;
        return new PermitGrant(first, count, WaitFor(exchange.PerSecond, now));
    }

    /// <summary>A returned permit has two times in the queue. The earlier one frees it, and the later one is dropped.</summary>
    private void FreePermits(TimeSpan now)
    {
        while (_freeAt.TryPeek(out var id, out var freeAt) && (freeAt <= now || !_taken.Contains(id))) _taken.Remove(_freeAt.Dequeue());
    }

    /// <summary>Returns whether the queue is first in the line. Without turns, the nearest silo would win every permit.</summary>
    private bool JoinLine(PermitExchange exchange, TimeSpan now)
    {
        if (exchange.Wanted == 0)
        {
            _line.Remove(exchange.Queue);
            return false;
        }

        _line[exchange.Queue] = now;
        while (now - _line.GetAt(0).Value > SilenceMax) _line.RemoveAt(0);
        return _line.GetAt(0).Key == exchange.Queue;
    }

    private TimeSpan WaitFor(int perSecond, TimeSpan now)
    {
        if (now < opensAt) return opensAt - now;
        return _taken.Count >= perSecond && _freeAt.TryPeek(out _, out var freeAt) ? freeAt - now : TimeSpan.Zero;
    }
}

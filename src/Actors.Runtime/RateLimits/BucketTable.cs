namespace Actors.RateLimits;

/// <summary>The buckets of one shard that are not full. A full bucket is the same as none.</summary>
internal sealed class BucketTable(BucketBudget budget)
{
    private readonly Dictionary<BucketId, long> _fullAt = [];

    internal int Count => _fullAt.Count;

    internal PermitReply Take(PermitRequest request, long now)
    {
        var id = new BucketId(request.Bucket);
        var exists = _fullAt.TryGetValue(id, out var before);
        var (reply, after) = RateLimitMachine.Take(before, request, now);
        if (after <= now) return reply;
        if (!exists && !budget.TryAdd()) return new PermitReply(PermitOutcome.NoRoom);

        _fullAt[id] = after;
        return reply;
    }

    /// <summary>Forgets the buckets that are full at this time.</summary>
    internal void Sweep(long now)
    {
        var before = _fullAt.Count;
        foreach (var (id, fullAt) in _fullAt)
        {
            if (fullAt <= now) _fullAt.Remove(id);
        }

        budget.Remove(before - _fullAt.Count);
        if (_fullAt.Count < _fullAt.Capacity / 4) _fullAt.TrimExcess();
    }

    /// <summary>Its hash code has the process's random seed, so that callers cannot choose keys that collide in the table.</summary>
    private readonly record struct BucketId(ulong Value)
    {
        public override int GetHashCode() => HashCode.Combine((uint)Value, (uint)(Value >> 32));
    }
}

namespace Actors.RateLimits;

/// <summary>The buckets of one shard that are not full. A full bucket is the same as none.</summary>
internal sealed class BucketTable(BucketBudget budget)
{
    private readonly Dictionary<BucketId, Bucket> _buckets = [];

    internal int Count => _buckets.Count;

    internal PermitReply Take(PermitRequest request, long now)
    {
        var id = new BucketId(request.Bucket);
        var exists = _buckets.TryGetValue(id, out var before);
        var (reply, fullAt) = RateLimitMachine.Take(before.FullAt, request, now);
        if (fullAt <= now) return reply;

        var limitId = exists ? before.LimitId : BucketBudget.IdOf(request.Name);
        if (!exists && !budget.TryAdd(limitId)) return new PermitReply(PermitOutcome.NoRoom);

        _buckets[id] = new Bucket(fullAt, limitId);
        return reply;
    }

    /// <summary>Forgets the buckets that are full at this time.</summary>
    internal void Sweep(long now)
    {
        foreach (var (id, bucket) in _buckets)
        {
            if (bucket.FullAt > now) continue;
            _buckets.Remove(id);
            budget.Remove(bucket.LimitId);
        }

        if (_buckets.Count < _buckets.Capacity / 4) _buckets.TrimExcess();
    }

    private readonly record struct Bucket(long FullAt, int LimitId);

    /// <summary>Its hash code has the process's random seed, so that callers cannot choose keys that collide in the table.</summary>
    private readonly record struct BucketId(ulong Value)
    {
        public override int GetHashCode() => HashCode.Combine((uint)Value, (uint)(Value >> 32));
    }
}

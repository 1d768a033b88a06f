namespace Actors.Records;

/// <summary>Says that a version of a record with leases is committed.</summary>
/// <param name="Grain">The record's grain.</param>
/// <param name="Epoch">The epoch of the store.</param>
/// <param name="Version">The version.</param>
/// <param name="Ttl">The longest TTL of its leases; zero if it has none left.</param>
[GenerateSerializer, Immutable, Alias("Actors.Records.CommitNotice")]
internal readonly record struct CommitNotice(
    [property: Id(0)] GrainId Grain, [property: Id(1)] long Epoch, [property: Id(2)] long Version, [property: Id(3)] TimeSpan Ttl);

/// <summary>
/// Remembers when this silo heard of the last commit of each record with leases, so that those need not start again after a failover.
/// Forgetting is always safe. See "After a failover" in ../Leases/README.md.
/// </summary>
internal sealed class CommitWitness(TimeProvider time)
{
    /// <summary>At most about 15 MB, with the longest names.</summary>
    internal const int RecordsMax = 20_000;

    // Longer than a failover.
    private static readonly TimeSpan KeptBeyondTtl = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan CleanPeriod = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<GrainId, (CommitNotice Notice, long At)> _heard = [];
    private long _cleanedAt = time.GetTimestamp();

    internal void Hear(CommitNotice notice)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            if (time.GetElapsedTime(_cleanedAt, now) >= CleanPeriod) Clean(now);
            if (notice.Ttl <= TimeSpan.Zero) _heard.Remove(notice.Grain);
            else if (_heard.Count < RecordsMax || _heard.ContainsKey(notice.Grain)) _heard[notice.Grain] = (notice, now);
        }
    }

    /// <summary>Returns the timestamp at which this silo heard of exactly this commit; null if it did not.</summary>
    internal long? FindHeardAt(CommitNotice commit)
    {
        lock (_lock) return _heard.TryGetValue(commit.Grain, out var heard) && heard.Notice == commit ? heard.At : null;
    }

    private void Clean(long now)
    {
        _cleanedAt = now;
        foreach (var (grain, (notice, at)) in _heard)
        {
            if (time.GetElapsedTime(at, now) > notice.Ttl + KeptBeyondTtl) _heard.Remove(grain);
        }
    }
}

using Actors.Storage;

namespace Actors.Placement;

/// <summary>
/// Deals the slots to the silos in equal runs, sorted by database. A silo then writes to few databases, so its commits are fuller.
/// No guarantee depends on this: with an outdated map or list of silos, a grain is only slower.
/// </summary>
internal sealed class DatabasePlacement
{
    private const short NoRank = -1;

    private readonly short[] _ranks = new short[UnitSet.Size];

    internal DatabasePlacement(SlotMap map)
    {
        Map = map;
        Array.Fill(_ranks, NoRank);
        if (map.Shares.Length < 2) return;

        // Locks are dealt separately. Otherwise a database that has all locks would get half of the silos, however few locks are used.
        Rank(map.Shares.SelectMany(share => share.Held.WithoutLocks.Except(map.Contested)));
        Rank(map.Shares.SelectMany(share => share.Held.Locks.Except(map.Contested)));
    }

    internal SlotMap Map { get; }

    /// <summary>Returns null if the store has one database, or the key has no single owner at the moment.</summary>
    internal SiloAddress? Choose(RecordKey key, IReadOnlyCollection<SiloAddress> silos)
    {
        var rank = _ranks[UnitSet.UnitOf(key)];
        return rank == NoRank ? null : silos.Order().ElementAt(rank * silos.Count / Slots.Count);
    }

    private void Rank(IEnumerable<int> units)
    {
        foreach (var (rank, unit) in units.Index()) _ranks[unit] = (short)rank;
    }
}

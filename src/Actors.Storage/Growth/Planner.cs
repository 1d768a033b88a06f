using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>Chooses the units that a plan moves: as few as make the databases even.</summary>
internal static class Planner
{
    /// <param name="held">The units of each member, in the order of the roster. An added database is among them.</param>
    /// <param name="request">The request.</param>
    /// <exception cref="GrowthRefusedException">No database would be left.</exception>
    internal static ImmutableArray<PlanPart> Plan(IReadOnlyList<(string Id, UnitSet Held)> held, PlanRequest request)
    {
        var own = held.First(member => member.Id == request.Database).Held;
        List<(string Id, UnitSet Held)> others = [.. held.Where(member => member.Id != request.Database)];
        var parts = request.Action == PlanAction.Add ? Add(own, others, request) : Drain(own, others, request);
        return [.. parts.Where(part => !part.Units.IsEmpty)];
    }

    private static IEnumerable<PlanPart> Add(UnitSet own, List<(string Id, UnitSet Held)> others, PlanRequest request)
    {
        var counts = others.ConvertAll(other => other.Held.WithoutLocks.Count);
        var share = Slots.Count / (counts.Count(count => count > 0) + 1);
        for (var count = own.WithoutLocks.Count; count < share; count++) counts[counts.IndexOf(counts.Max())]--;

        var slots = others.Zip(counts, (other, kept) => UnitSet.Of(other.Held.WithoutLocks.Skip(kept))).ToList();
        var locks = request.Locks switch
        {
            LockMoves.All => UnitSet.AllLocks,
            LockMoves.WithSlots => slots.Aggregate(own, (all, some) => all.Union(some)).LocksOfSlots,
            _ => UnitSet.Empty,
        };
        return others.Zip(slots, (other, given) => new PlanPart(other.Id, request.Database, given.Union(other.Held.Intersect(locks))));
    }

    private static List<PlanPart> Drain(UnitSet own, List<(string Id, UnitSet Held)> others, PlanRequest request)
    {
        // A database without slots was drained, or is about to be removed.
        others = others.FindAll(other => !other.Held.WithoutLocks.IsEmpty);
        if (others.Count == 0)
        {
            throw new GrowthRefusedException(
                GrowthFault.Conflict,
                $"The database {request.Database} is the last one with slots, so it cannot be drained. Add another database first.");
        }

        var counts = others.ConvertAll(other => other.Held.WithoutLocks.Count);
        foreach (var _ in own.WithoutLocks) counts[counts.IndexOf(counts.Min())]++;

        // Locks stay together, so that check_fence works for as many of them as before.
        var lockTaker = others.MaxBy(other => other.Held.Locks.Count).Id;
        var left = own.WithoutLocks;
        List<PlanPart> parts = [];
        foreach (var (other, count) in others.Zip(counts))
        {
            var units = UnitSet.Of(left.Take(count - other.Held.WithoutLocks.Count));
            left = left.Except(units);
            var takesLocks = request.Locks != LockMoves.None && other.Id == lockTaker;
            parts.Add(new PlanPart(request.Database, other.Id, takesLocks ? units.Union(own.Locks) : units));
        }

        return parts;
    }
}

using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>
/// Follows the waits of a saga that has just joined a lock's queue. A saga is blocked if all holders of its lock are, or one of its
/// children is. Machine/children-and-locks.md says why a deadlock is found, and has one victim.
/// </summary>
internal sealed class DeadlockSearch(IGrainFactory grains, SagaAddress origin, CancellationToken cancellationToken)
{
    /// <summary>A search that would ask more sagas finds nothing.</summary>
    private const int VisitsMax = 500;

    private readonly HashSet<SagaAddress> _free = [];
    private int _visits;

    /// <summary>Returns a refusal if the claim is the victim of a deadlock. Notifies any other victim, which then searches too.</summary>
    internal static async Task<Refusal?> ResolveAsync(IGrainFactory grains, LockClaim claim, CancellationToken cancellationToken)
    {
        var origin = new SagaAddress(claim.Kind, claim.Key);
        if (await FindCycleAsync() is not [_, ..] cycle) return null;

        // The sagas were asked one after another. A claim never waits twice, so a cycle that is seen twice has existed in between.
        if (await FindCycleAsync() is not [_, ..] again || !again.SequenceEqual(cycle)) return null;

        var claims = cycle.Select(wait => wait.Claim).OfType<LockClaim>();
        var victim = claims.OrderBy(one => one.Since).ThenBy(one => one.Id, StringComparer.Ordinal).Last();
        if (victim.Id == claim.Id) return Explain(cycle);

        await grains.GetRecordGrain<IRelatedSagaGrain>(victim.Kind, victim.Key).AskAgainAsync(cancellationToken);
        return null;

        Task<ImmutableList<Wait>?> FindCycleAsync()
            => new DeadlockSearch(grains, origin, cancellationToken).VisitAsync(origin, holding: null, path: []);
    }

    private static Refusal Explain(ImmutableList<Wait> cycle)
    {
        var waits = cycle.Select(wait => wait.Claim is { } claim
            ? $"'{wait.Saga}' waits for the lock '{claim.Lock}', held by"
            : $"'{wait.Saga}' waits for its child");
        var detail = $"Take locks in one order, and none that a parent holds. {string.Join(' ', waits)} '{cycle[0].Saga}'.";
        return new Refusal(ActorsErrorCode.CommandRefused, detail) { Reason = SagaErrorCodes.Deadlock };
    }

    /// <summary>
    /// Returns null if the saga is not blocked, else a cycle through the origin, or no waits if it is blocked by another.
    /// </summary>
    /// <param name="saga">The saga.</param>
    /// <param name="holding">The claim by which it blocks the saga before it; null if it is that saga's child.</param>
    /// <param name="path">The waits from the origin to the saga.</param>
    private async Task<ImmutableList<Wait>?> VisitAsync(SagaAddress saga, string? holding, ImmutableList<Wait> path)
    {
        if (_free.Contains(saga) || ++_visits > VisitsMax) return null;

        // A claim that its saga has given up is about to be withdrawn.
        var waits = await grains.GetRecordGrain<IRelatedSagaGrain>(saga.Kind, saga.Id).FindWaitsAsync(cancellationToken);
        if (waits is null || (holding is not null && !waits.Claims.Contains(holding))) return null;
        if (path.Exists(wait => wait.Saga == saga)) return saga == origin ? path : [];

        var blocked = await VisitLockAsync(saga, waits.Awaited, path);
        foreach (var child in waits.Children)
        {
            if (blocked is [_, ..]) break;
            blocked = await VisitAsync(child, holding: null, path.Add(new Wait(saga, Claim: null))) ?? blocked;
        }

        if (blocked is null) _free.Add(saga);
        return blocked;
    }

    private async Task<ImmutableList<Wait>?> VisitLockAsync(SagaAddress saga, LockClaim? claim, ImmutableList<Wait> path)
    {
        if (claim is null) return null;
        var holders = await grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, claim.Lock).FindBlockersAsync(cancellationToken);
        if (holders.IsEmpty || holders.Any(holder => holder.Id == claim.Id)) return null;

        ImmutableList<Wait> cycle = [];
        foreach (var holder in holders)
        {
            var blocked = await VisitAsync(new SagaAddress(holder.Kind, holder.Key), holder.Id, path.Add(new Wait(saga, claim)));
            if (blocked is null) return null;
            if (cycle.IsEmpty) cycle = blocked;
        }

        return cycle;
    }

    /// <summary>A saga that waits for a lock, or without a claim for a child.</summary>
    private sealed record Wait(SagaAddress Saga, LockClaim? Claim);
}

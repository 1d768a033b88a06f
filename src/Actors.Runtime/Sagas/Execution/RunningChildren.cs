using Actors.Records;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>
/// Refuses what would leave a child running behind its parent's back: outside of the parent's locks, and without its undo. The children are
/// asked first, and the decision takes any that was linked since for running.
/// </summary>
internal sealed class RunningChildren
{
    private static readonly RunningChildren Unasked = new(ended: []);

    private readonly HashSet<ChildLink> _ended;

    private RunningChildren(HashSet<ChildLink> ended) => _ended = ended;

    internal static async Task<RunningChildren> FindAsync(IGrainFactory grains, SagaState? saga, CancellationToken cancellationToken)
    {
        // A driver can be about to start a child that does not exist yet.
        if (saga?.Children is not { } children || saga.Phase().HasDriver()) return Unasked;

        var links = children.Values.ToList();
        var waits = await Task.WhenAll(
            links.Select(child => grains.GetRecordGrain<IRelatedSagaGrain>(child.Kind, child.Id).FindWaitsAsync(cancellationToken)));

        // Another saga can have the child's id.
        return new RunningChildren([.. links.Where((child, index) => waits[index]?.StartedBy != child.Parent.Request)]);
    }

    internal static Task<RunningChildren> FindAsync(
        IGrainFactory grains, ActOnSaga action, SagaState? saga, CancellationToken cancellationToken)
        => DecidesForChildren(action) ? FindAsync(grains, saga, cancellationToken) : Task.FromResult(Unasked);

    /// <summary>Returns why an operator may not say how a child's step has ended, or null.</summary>
    internal Refusal? Refuse(ActOnSaga action, SagaState? saga, SagaPlan? plan)
    {
        if (!DecidesForChildren(action) || !saga.Phase().IsHalted()) return null;

        // Before the pivot, a compensation cancels the children and waits for them.
        if (action.Verb == SagaVerb.Compensate && saga!.Cursor != plan?.Pivot) return null;

        // The other members of a group or a batch are still asked afterwards.
        var current = (saga!.Step, SagaLoops.CurrentItem(saga));
        var affected = Of(saga).Where(child => action.Verb != SagaVerb.MarkDone || PlaceOf(child) == current);
        if (affected.FirstOrDefault() is not { } running) return null;
        return SagaDecisions.Conflict(saga, $"Its child '{NameOf(running)}' has not ended. End or terminate that first.");
    }

    /// <summary>Returns why the lock of a claim may not be broken, or null.</summary>
    internal Refusal? RefuseBreak(SagaState? saga, string claimId)
    {
        if (saga is null || !SagaHolds.Live(saga).Any(hold => hold.Claim.Id == claimId)) return null;
        if (Of(saga).FirstOrDefault() is not { } running) return null;
        return new Refusal(
            ActorsErrorCode.InvalidRequest,
            $"The holder's child '{NameOf(running)}' may be running, and would go on without the lock. "
            + "Try again when it has ended, or terminate the holder, which stops its children and releases the lock.");
    }

    private static bool DecidesForChildren(ActOnSaga action)
        => action.Verb is SagaVerb.MarkDone or SagaVerb.Compensate || action.NotExecuted is not null;

    private static (string? Step, int? Item) PlaceOf(ChildLink child) => (child.Parent.Saga.Step, child.Parent.Saga.Item);

    private static string NameOf(ChildLink child) => new SagaAddress(child.Kind, child.Id).ToString();

    private IEnumerable<ChildLink> Of(SagaState saga) => saga.Children?.Values.Where(child => !_ended.Contains(child)) ?? [];
}

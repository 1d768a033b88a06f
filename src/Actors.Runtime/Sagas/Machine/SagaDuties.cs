using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// What a saga owes others, whatever its phase: a notice to its parent, the withdrawal of claims, and the termination of children. Duties
/// follow from the row, and the row is due while it has any.
/// </summary>
/// <param name="Notice">The link to the parent if that must be notified; otherwise null.</param>
/// <param name="Withdrawals">The claims that are over.</param>
/// <param name="Terminations">The children of a saga that was terminated.</param>
internal sealed record SagaDuties(ParentLink? Notice, ImmutableArray<SagaHold> Withdrawals, ImmutableArray<ChildLink> Terminations)
{
    internal int Count => (Notice is null ? 0 : 1) + Withdrawals.Length + Terminations.Length;

    internal static bool Any(SagaState? saga)
    {
        if (saga is null) return false;
        return OwesNotice(saga) || OwesTerminations(saga) || saga.Holds?.Any(hold => hold.IsOver) is true;
    }

    internal static SagaDuties Of(SagaState saga) => new(
        OwesNotice(saga) ? saga.Parent : null,
        [.. saga.Holds?.Where(hold => hold.IsOver) ?? []],
        OwesTerminations(saga) ? [.. saga.Children!.Values] : []);

    private static bool OwesNotice(SagaState saga) => saga.Parent is { } parent && parent.Notified != parent.Changes;

    private static bool OwesTerminations(SagaState saga) => saga is { Status: SagaStatus.Terminated, Children: not null };
}

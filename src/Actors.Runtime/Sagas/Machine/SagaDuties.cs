using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;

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
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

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

    /// <summary>Removes these duties, which were carried out, and gives the row its own due time back.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan; null if this build does not have it.</param>
    /// <param name="now">The current time.</param>
    internal SagaDecision Discharge(RecordImage<SagaState> image, SagaPlan? plan, Moment now)
    {
        if (image.State is not { } saga || !Any(saga)) return SagaDecisions.Keep(image);

        var holds = saga.Holds?.RemoveAll(hold => Withdrawals.Any(withdrawn => withdrawn.Claim.Id == hold.Claim.Id));
        var children = saga.Children?.RemoveRange(saga.Children.Where(child => Terminations.Contains(child.Value)).Select(one => one.Key));
        var next = saga with
        {
            Parent = Notice is null ? saga.Parent : saga.Parent! with { Notified = Notice.Changes },
            Holds = holds is [] ? null : holds,
            Children = children is { IsEmpty: true } ? null : children,
        };
        return Decide.Write(next, new MachineReply(image.After(next), SagaAction.None.Instance), due: DueOf(next, plan, now));
    }

    private static DueChange DueOf(SagaState saga, SagaPlan? plan, Moment now)
    {
        var phase = saga.Phase();
        if (phase.IsReady() || phase == SagaPhase.AwaitingBuild) return DueChange.Keep;
        if (Any(saga)) return DueChange.In(RetryAfter);
        if (SagaNews.IsAwaited(saga) && saga.HasNews) return DueChange.In(TimeSpan.Zero);
        if (phase.IsAsleep()) return SagaDecisions.DueAfterDelay(saga, now);
        return phase == SagaPhase.Ended ? SagaDecisions.DueAfterEnd(plan) : DueChange.Never;
    }

    private static bool OwesNotice(SagaState saga) => saga.Parent is { } parent && parent.Notified != parent.Changes;

    private static bool OwesTerminations(SagaState saga) => saga is { Status: SagaStatus.Terminated, Children: not null };
}

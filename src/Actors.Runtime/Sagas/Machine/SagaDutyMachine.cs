using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Stores which of a saga's <see cref="SagaDuties"/> are done.</summary>
internal static class SagaDutyMachine
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    /// <summary>Removes the duties that were carried out. When none is left, the saga gets the due time of its phase back.</summary>
    public static SagaDecision Discharge(DecisionContext context, SagaDuties done)
    {
        var image = context.Image;
        if (image.State is not { } saga || !SagaDuties.Any(saga)) return SagaDecisions.Keep(image);

        var holds = saga.Holds?.RemoveAll(hold => done.Withdrawals.Any(withdrawn => withdrawn.Claim.Id == hold.Claim.Id));
        var terminated = saga.Children?.Where(child => done.Terminations.Contains(child.Value)).Select(child => child.Key);
        var children = saga.Children?.RemoveRange(terminated!);
        var next = saga with
        {
            Parent = done.Notice is null ? saga.Parent : saga.Parent! with { Notified = done.Notice.Changes },
            Holds = holds is [] ? null : holds,
            Children = children is { IsEmpty: true } ? null : children,
        };
        var due = DueOf(next, done, context.KnownPlan, context.Now);
        return Decide.Write(next, new MachineReply(image.After(next), SagaAction.None.Instance), due: due);
    }

    private static DueChange DueOf(SagaState saga, SagaDuties done, SagaPlan? plan, Moment now)
    {
        var phase = saga.Phase();
        if (phase.IsReady() || phase == SagaPhase.AwaitingBuild) return DueChange.Keep;

        // The next try is delayed only if no duty was done. A duty that is left after a success may be new, and need not wait.
        if (SagaDuties.Any(saga)) return DueChange.In(done.Count == 0 ? RetryAfter : TimeSpan.Zero);
        if (saga.AwaitsNotice() && saga.HasNews) return DueChange.In(TimeSpan.Zero);
        if (phase.IsAsleep()) return SagaDecisions.DueAfterDelay(saga, now);
        return phase == SagaPhase.Ended ? SagaDecisions.DueAfterEnd(plan) : DueChange.Never;
    }
}

using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Stores which of a saga's <see cref="SagaDuties"/> are done.</summary>
internal static class SagaDutyMachine
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    /// <summary>Removes duties that were carried out, and gives the row its own due time back.</summary>
    /// <param name="image">The record.</param>
    /// <param name="done">The duties.</param>
    /// <param name="plan">The saga's plan; null if this build does not have it.</param>
    /// <param name="now">The current time.</param>
    public static SagaDecision Discharge(RecordImage<SagaState> image, SagaDuties done, SagaPlan? plan, Moment now)
    {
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
        return Decide.Write(next, new MachineReply(image.After(next), SagaAction.None.Instance), due: DueOf(next, done, plan, now));
    }

    private static DueChange DueOf(SagaState saga, SagaDuties done, SagaPlan? plan, Moment now)
    {
        var phase = saga.Phase();
        if (phase.IsReady() || phase == SagaPhase.AwaitingBuild) return DueChange.Keep;

        // Only a try without progress is delayed. Otherwise a duty that has arisen meanwhile would look as if it had failed.
        if (SagaDuties.Any(saga)) return DueChange.In(done.Count == 0 ? RetryAfter : TimeSpan.Zero);
        if (saga.AwaitsNotice() && saga.HasNews) return DueChange.In(TimeSpan.Zero);
        if (phase.IsAsleep()) return SagaDecisions.DueAfterDelay(saga, now);
        return phase == SagaPhase.Ended ? SagaDecisions.DueAfterEnd(plan) : DueChange.Never;
    }
}

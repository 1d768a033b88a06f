using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Lets a saga sleep until a child or a lock has news for it. A notice has no content: it only makes the saga ask again.
/// children-and-locks.md says why none is missed.
/// </summary>
internal static class SagaNews
{
    /// <summary>
    /// How long a saga sleeps without a notice. A notice is lost only if a database is lost, or restored to another moment.
    /// </summary>
    internal static readonly TimeSpan AskAgainAfter = TimeSpan.FromDays(1);

    /// <summary>Lets the saga sleep, after the targets of all its open requests have promised to notify it.</summary>
    public static SagaDecision Await(DecisionContext context, SagaState saga, List<FailedAttempt> round)
    {
        var stuckChild = round.Find(failed => failed.Failure.Code == SagaErrorCodes.ChildStuck);
        var shown = stuckChild ?? round[0];
        var next = SagaRequests.NoteFailures(saga, context.Plan, round) with
        {
            Step = context.Plan.Steps[shown.Attempt.Step].Name,
            Attempts = 0,
            TakeOvers = 0,
            LastError = stuckChild?.ErrorIn(context.Plan),
            HasNews = false,
        };

        // A notice that has arrived meanwhile can be newer than the replies, so the saga asks again instead of sleeping.
        if (saga.HasNews) return context.Continue(next with { AwaitedNews = shown.Failure.Notifier }, DueChange.Keep);

        var until = context.Now.Utc + AskAgainAfter;
        if (SagaHolds.EndOfWait(next, context.Plan, context.Image.Epoch) is { } end && end < until) until = end;
        return context.Sleep(next, until, shown.Failure.Notifier);
    }

    /// <summary>Stores a notice. A saga that sleeps until one arrives continues in the same write, if this build can execute it.</summary>
    public static SagaDecision Notify(DecisionContext context)
    {
        var image = context.Image;
        if (image.State is not { } saga || saga.IsFinal()) return SagaDecisions.Keep(image);

        var notified = saga with { HasNews = true };
        if (!saga.AwaitsNotice())
        {
            if (saga.HasNews) return SagaDecisions.Keep(image);
            return SagaDecisions.Write(image, notified, SagaAction.None.Instance, DueChange.Keep);
        }

        if (context.KnownPlan is null) return SagaDecisions.Write(image, notified, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
        return SagaMachine.TakeOver(context.With(notified), driverEnded: false);
    }
}

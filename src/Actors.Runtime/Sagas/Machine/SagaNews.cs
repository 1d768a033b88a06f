using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Lets a saga sleep until a child or a lock has news for it. A notice has no content: it only makes the saga ask again.
/// children-and-locks.md says why none is missed.
/// </summary>
internal static class SagaNews
{
    /// <summary>Only a restore of databases from different moments, or the loss of one, can lose a notice.</summary>
    internal static readonly TimeSpan AskAgainAfter = TimeSpan.FromDays(1);

    /// <summary>The targets of all open requests will notify the saga.</summary>
    public static SagaDecision Await(SagaTurn turn, SagaState saga, List<FailedAttempt> round)
    {
        var stuckChild = round.Find(failed => failed.Failure.Code == SagaErrorCodes.ChildStuck);
        var shown = stuckChild ?? round[0];
        var next = SagaRequests.NoteDoubts(saga, turn.Plan, round) with
        {
            Step = turn.Plan.Steps[shown.Attempt.Step].Name,
            Attempts = 0,
            TakeOvers = 0,
            LastError = stuckChild?.ErrorIn(turn.Plan),
            HasNews = false,
        };

        // The news can be later than the replies.
        if (saga.HasNews) return turn.Continue(next with { AwaitedNews = shown.Failure.Notifier }, DueChange.Keep);
        return turn.Sleep(next, until: turn.Now.Utc + AskAgainAfter, shown.Failure.Notifier);
    }

    /// <summary>Stores a notice. A saga that sleeps until one arrives continues in the same write, if this build can execute it.</summary>
    public static SagaDecision Notify(RecordImage<SagaState> image, SagaPlan? plan, SagaOptions options, string process, Moment now)
    {
        if (image.State is not { } saga || saga.IsFinal()) return SagaDecisions.Keep(image);

        var notified = saga with { HasNews = true };
        if (!saga.AwaitsNotice())
        {
            if (saga.HasNews) return SagaDecisions.Keep(image);
            return SagaDecisions.Write(image, notified, SagaAction.None.Instance, DueChange.Keep);
        }

        if (plan is null) return SagaDecisions.Write(image, notified, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero));
        return SagaMachine.TakeOver(image with { State = notified }, plan, options, process, driverEnded: false, now);
    }
}

using static Actors.Sagas.CallOutcome;
using static Actors.Sagas.FailureKind;
using static Actors.Sagas.SagaIncident;
using static Actors.Sagas.SagaPhase;

namespace Actors.Sagas;

/// <summary>
/// The transition table. It says what a saga does after an attempt, in the same way for a step, a member of a group and an item of a loop.
/// It also has every way in which a saga becomes stuck. The first row that matches decides. The README draws the rows with their numbers.
/// </summary>
internal static class SagaTable
{
    /// <summary>Returns the move after the outcome of an attempt.</summary>
    public static SagaMove Decide(SagaState? saga, SagaPlan plan, SagaAttempt attempt, CallOutcome outcome)
    {
        var step = plan.Steps[attempt.Step];
        var stage = attempt.StageIn(plan);
        var isInDoubt = SagaRequests.After(plan, attempt, outcome) is RequestState.InDoubt;
        return outcome switch
        {
            _ when !isInDoubt && IsCountedAsInDoubt() => SagaMove.EndDoubt, // 1

            // The decision that has taken the saga away from this request has put it in doubt if it was in flight.
            _ when !SagaRounds.IsAwaited(saga, plan, attempt.Request) => SagaMove.Ignore, // 2
            Failed { Kind: NeedsBuild or NeedsBuildMidway } => SagaMove.AwaitBuild, // 3
            Done => SagaMove.Advance, // 4

            // Only a step that expects refusals can match rows 5 to 7.
            _ when !isInDoubt && IsEndedBySignal() => SagaMove.SkipForSignal, // 5
            Failed { Kind: Refused } refusal when HasRequestsLeft(refusal) => SagaMove.SendNewRequest, // 6
            Failed { Kind: Refused } refusal when ContinuesOn(refusal) => SagaMove.SkipRefused, // 7

            Failed { Kind: InProgress or HeldBack } => SagaMove.Repeat, // 8
            Failed { Kind: Transient or Unanswered } failure when HasAttemptsLeft(failure) => SagaMove.Repeat, // 9

            // A fault is no decision against the step, so it does not end the saga.
            Failed failure when IsMishap(failure) => SagaMove.GetStuck, // 10
            Failed { Kind: NeedsOperator or Replayed } => SagaMove.GetStuck, // 11

            // The request has failed for good.
            _ when stage is SagaStage.AfterPivot or SagaStage.Undo => SagaMove.GetStuck, // 12
            _ when stage == SagaStage.Pivot && isInDoubt => SagaMove.GetStuck, // 13
            Failed failure when MayHaveGoneFurther(failure) => SagaMove.GetStuckRestored, // 14
            _ => SagaMove.Compensate, // 15
        };

        bool IsCountedAsInDoubt()
        {
            var phase = saga.Phase();
            if (phase == Paused && SagaRounds.IsOpen(saga!, plan, attempt.Request)) return outcome is Failed;
            if (phase != Paused && !phase.IsActive()) return false;
            return SagaRequests.AwaitsUndoInDoubt(saga!, plan, attempt.Request);
        }

        bool IsMishap(Failed failure)
        {
            var isListed = step.Retry.RetriedCodes.Contains(failure.Code);
            return failure.Kind switch
            {
                Refused => failure.IsUndeclared && !isListed,
                Transient or Unanswered => step.Retry.SpansDays || !(isListed || step.Retry.DeclaresAttempts),
                Undecidable => failure.Code != SagaErrorCodes.InProgressExpired,

                // The victim of a deadlock must compensate, to release its locks.
                Invalid => failure.Code != SagaErrorCodes.Deadlock,
                _ => false,
            };
        }

        // A refusal by the step's service proves that the saga did not pass the step before the restore: the service would have repeated
        // its success. A child's refusal proves nothing, because the restore has taken the child back too.
        bool MayHaveGoneFurther(Failed failure)
        {
            var isEvidence = failure is { Kind: Refused, IsUndeclared: false } && SagaRecovery.CallsOutside(step) && !step.ExpectsRefusals;
            isEvidence &= !SagaCommand.IsChild(step.Do);
            return !isEvidence && SagaLostTime.MayHaveGoneFurther(saga!, plan);
        }

        bool IsEndedBySignal() => !attempt.Undo && SagaSignals.EndsAttempts(saga!, step);

        bool HasRequestsLeft(Failed refusal)
            => CountsAsRetriedRefusal(step, attempt, refusal) && saga!.RefusalsOf(step.Name).Count + 1 < step.Retry.Attempts;

        bool ContinuesOn(Failed refusal) => !attempt.Undo && step.ContinueOn?.Contains(refusal.Code) is true;

        bool HasAttemptsLeft(Failed failure) => SagaDelays.HasAttemptsLeft(saga!, plan, new FailedAttempt(attempt, failure));
    }

    /// <summary>Returns the error with which an incident makes the saga stuck; null if the saga goes on.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="plan">Its plan. It can only be null for an incident whose rows do not use it.</param>
    /// <param name="incident">The incident.</param>
    public static SagaError? WhyStuck(SagaState saga, SagaPlan? plan, SagaIncident incident)
    {
        return incident switch
        {
            // Rows 10 to 14 have decided these.
            GaveUp { IsRestored: false } failed => failed.Error,
            GaveUp failed => StuckErrors.MayHaveGoneFurther(saga, failed.Error),

            TakenOver limit when saga.TakeOvers >= limit.TakeOversMax => StuckErrors.Poison(saga), // 16

            // A saga that is stuck keeps its own error, which decides what actions can help it.
            LockBroken broken when saga.Phase() != Stuck => StuckErrors.LockBroken(saga, broken.Lock), // 17
            ResultTooLarge result => StuckErrors.ResultTooLarge(result.Step, result.Item), // 18
            RowTooLarge row when saga.Phase().IsActive() => StuckErrors.RowTooLarge(row.Step, row.Reason), // 19
            KeyReplayed replayed => StuckErrors.KeyTaken(saga, replayed.Step), // 20

            // Only a saga that was restored from a backup can match the remaining rows.
            _ when saga.Recovery is null => null,
            CancellationRefused when IsUnreviewed() => StuckErrors.MayHaveGoneFurther(saga, SagaErrorCodes.Cancelled), // 21
            RoundOpened when MayHaveRunBeforeSignal() => StuckErrors.MayHaveRunBeforeSignal(saga, plan!.Steps[saga.Cursor]), // 22
            RoundOpened or StepReached or DeadlinePassed when NeedsReview() => StuckErrors.NeedsReview(saga), // 23
            DeadlinePassed when MayHaveGoneFurther() => StuckErrors.MayHaveGoneFurther(saga, SagaErrorCodes.Deadline), // 24
            _ => null,
        };

        bool IsUnreviewed() => saga is { Recovery.IsReviewed: false, Direction: SagaDirection.Forward } && saga.Phase().IsActive();

        bool MayHaveRunBeforeSignal() => SagaLostTime.MayHaveRunBeforeSignal(saga, plan!);

        bool NeedsReview() => SagaLostTime.NeedsReview(saga, plan!);

        bool MayHaveGoneFurther() => SagaLostTime.MayHaveGoneFurther(saga, plan!);
    }

    /// <summary>Whether the failure ends its request, and any further attempt of the step is a new request with a new id.</summary>
    public static bool CountsAsRetriedRefusal(SagaPlanStep step, SagaAttempt attempt, Failed failure)
    {
        if (attempt.Undo || !step.ExpectsRefusals) return false;
        return failure.Kind == Refused && step.Retry.RetriedCodes.Contains(failure.Code);
    }
}

/// <summary>What the <see cref="SagaTable"/> can decide.</summary>
internal enum SagaMove
{
    /// <summary>Nothing changes.</summary>
    Ignore = 0,

    /// <summary>Store the outcome of a request that the saga has as in doubt, and no longer waits for.</summary>
    EndDoubt,

    /// <summary>Leave the saga to a silo with another build.</summary>
    AwaitBuild,

    /// <summary>Store the result, and go on when the round has no open request left.</summary>
    Advance,

    /// <summary>Go on without the step, because its signal has arrived.</summary>
    SkipForSignal,

    /// <summary>Go on without the step, and keep the code of its refusal.</summary>
    SkipRefused,

    /// <summary>Try the step again under a new request id, after a delay.</summary>
    SendNewRequest,

    /// <summary>Send the same request again, after a delay.</summary>
    Repeat,

    /// <summary>Undo what is done or in doubt.</summary>
    Compensate,

    /// <summary>Wait for an operator.</summary>
    GetStuck,

    /// <summary>Wait for an operator, because a compensation would miss what the saga has done in the lost time of a restore.</summary>
    GetStuckRestored,
}

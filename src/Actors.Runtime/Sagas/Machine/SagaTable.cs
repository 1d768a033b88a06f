using static Actors.Sagas.CallOutcome;
using static Actors.Sagas.FailureKind;
using static Actors.Sagas.SagaPhase;

namespace Actors.Sagas;

/// <summary>
/// The transition table: what a saga does after an attempt. It is the same for a step, a member of a group and an item of a loop. The
/// first row that matches decides. The README draws it with the same numbers.
/// </summary>
internal static class SagaTable
{
    public static SagaMove Decide(SagaState? saga, SagaPlan plan, SagaAttempt attempt, CallOutcome outcome)
    {
        var step = plan.Steps[attempt.Step];
        var stage = attempt.StageIn(plan);
        var isInDoubt = SagaRequests.After(plan, attempt, outcome) is RequestState.InDoubt;
        return outcome switch
        {
            _ when !isInDoubt && IsCountedAsInDoubt() => SagaMove.EndDoubt, // 1

            // Whatever has taken the saga from this request has counted it as in doubt.
            _ when !SagaRounds.IsAwaited(saga, plan, attempt) => SagaMove.Ignore, // 2
            Failed { Kind: NeedsBuild or NeedsBuildMidway } => SagaMove.AwaitBuild, // 3
            Done => SagaMove.Advance, // 4

            // Only a step that expects refusals can match these.
            _ when !isInDoubt && IsEndedBySignal() => SagaMove.SkipForSignal, // 5
            Failed { Kind: Refused } refusal when HasRequestsLeft(refusal) => SagaMove.SendNewRequest, // 6
            Failed { Kind: Refused } refusal when ContinuesOn(refusal) => SagaMove.SkipRefused, // 7

            Failed { Kind: InProgress or HeldBack } => SagaMove.Repeat, // 8
            Failed { Kind: Transient or Unanswered } when HasAttemptsLeft() => SagaMove.Repeat, // 9

            // A step that would have been tried for days does not end its saga unless its target has refused it.
            Failed failure when step.Retry.SpansDays && IsMishap(failure) => SagaMove.GetStuck, // 10
            Failed { Kind: NeedsOperator or Replayed } => SagaMove.GetStuck, // 11

            // The request has failed for good.
            _ when stage is SagaStage.AfterPivot or SagaStage.Undo => SagaMove.GetStuck, // 12
            _ when stage == SagaStage.Pivot && isInDoubt => SagaMove.GetStuck, // 13
            Failed failure when MayHaveGoneFurther(failure) => SagaMove.GetStuckRestored, // 14
            _ => SagaMove.Compensate, // 15
        };

        bool IsCountedAsInDoubt() => saga.Phase() switch
        {
            Paused when SagaRounds.IsOpen(saga!, plan, attempt) => outcome is Failed,
            var phase => (phase.IsActive() || phase == Paused) && SagaRequests.AwaitsUndoInDoubt(saga!, plan, attempt),
        };

        bool IsMishap(Failed failure) => failure switch
        {
            { Kind: Refused } => failure.IsUndeclared && !step.Retry.RetriedCodes.Contains(failure.Code),
            _ => failure.Kind is Transient or Unanswered or Invalid,
        };

        // If the lost time had got past the step, its service would have repeated that success. A child would not.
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

        bool HasAttemptsLeft() => attempt.Number < SagaDelays.RetryOf(plan, attempt).Attempts;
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

    /// <summary>Store what has become of a request that the row has as in doubt.</summary>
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

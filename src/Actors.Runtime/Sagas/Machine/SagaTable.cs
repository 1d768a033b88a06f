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
        return (saga.Phase(), outcome) switch
        {
            (_, Failed { Kind: NeedsBuild or NeedsBuildMidway }) => SagaMove.AwaitBuild, // 1

            // Whatever has taken the saga from this request has counted it as in doubt.
            (AwaitingBuild or Paused or Stuck or Ended or Absent, _) => SagaMove.Ignore, // 2
            _ when !SagaRounds.IsOpen(saga!, plan, attempt) => SagaMove.Ignore, // 3
            (_, Done) => SagaMove.Advance, // 4

            // Only a step that expects refusals can match these.
            _ when !isInDoubt && IsEndedBySignal() => SagaMove.SkipForSignal, // 5
            (_, Failed { Kind: Refused } refusal) when HasRequestsLeft(refusal) => SagaMove.SendNewRequest, // 6
            (_, Failed { Kind: Refused } refusal) when ContinuesOn(refusal) => SagaMove.SkipRefused, // 7

            (_, Failed { Kind: InProgress or HeldBack }) => SagaMove.Repeat, // 8
            (_, Failed { Kind: Transient or Unanswered }) when HasAttemptsLeft() => SagaMove.Repeat, // 9

            // A step that would have been tried for days does not end its saga because its target was down for an hour.
            (_, Failed { Kind: Transient or Unanswered }) when step.Retry.SpansDays => SagaMove.GetStuck, // 10
            (_, Failed { Kind: NeedsOperator }) => SagaMove.GetStuck, // 11

            // The request has failed for good.
            _ when stage == SagaStage.BeforePivot => SagaMove.Compensate, // 12
            _ when stage == SagaStage.Pivot && !isInDoubt => SagaMove.Compensate, // 13
            _ => SagaMove.GetStuck, // 14
        };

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
}

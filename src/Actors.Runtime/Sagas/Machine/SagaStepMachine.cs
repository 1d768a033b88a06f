using System.Diagnostics;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Asks the <see cref="SagaTable"/> about the results and failures of a round, and carries out its move.</summary>
internal static class SagaStepMachine
{
    /// <summary>Stores that a step or its undo was executed, and moves on to the next one in the same write.</summary>
    public static SagaDecision Done(DecisionContext context, SagaAttempt attempt, CallOutcome.Done reply)
    {
        if (SagaTable.Decide(context.Saga, context.Plan, attempt, reply) != SagaMove.Advance) return context.Ignore();
        return attempt.Undo ? SagaCompensation.Advance(context, context.Saga!, attempt) : Advance(context, context.Saga!, attempt, reply);
    }

    /// <summary>Decides the requests of a round that have no result. They are repeated together, unless one has another move.</summary>
    /// <param name="context">The context. Its saga has the results of the round's other requests.</param>
    /// <param name="failures">One for each request without a result.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens a delay by up to a half.</param>
    public static SagaDecision Failed(DecisionContext context, IReadOnlyList<FailedAttempt> failures, double jitter)
    {
        var round = failures.Where(failed => MoveOf(failed) is not (SagaMove.Ignore or SagaMove.EndDoubt)).ToList();
        if (round.Count == 0) return context.Ignore();

        var saga = context.Saga!;
        var decisive = round.Find(failed => MoveOf(failed) == SagaMove.AwaitBuild)
            ?? round.Find(failed => failed.Failure.Kind is FailureKind.NeedsOperator or FailureKind.Replayed)
            ?? round.Find(failed => MoveOf(failed) != SagaMove.Repeat)
            ?? round[0];
        var error = decisive.ErrorIn(context.Plan);
        return MoveOf(decisive) switch
        {
            SagaMove.AwaitBuild => AwaitBuild(context, round, decisive),
            SagaMove.Repeat => SagaRetries.Repeat(context, saga, round, jitter),
            SagaMove.SendNewRequest => SendNewRequest(context, saga, decisive, jitter),
            SagaMove.SkipForSignal => Skip(context, NoteEndOfRequest(context, saga, decisive)),
            SagaMove.SkipRefused => SkipRefused(context, saga, decisive),
            SagaMove.Compensate => SagaCompensation.Begin(context, GivenUp(), error, DueChange.Keep),
            SagaMove.GetStuck => context.GetStuck(GivenUp(), new SagaIncident.GaveUp(IsRestored: false, error)),
            SagaMove.GetStuckRestored => context.GetStuck(GivenUp(), new SagaIncident.GaveUp(IsRestored: true, error)),
            _ => throw new UnreachableException("A failure cannot advance a saga."),
        };

        SagaMove MoveOf(FailedAttempt failed) => SagaTable.Decide(context.Saga, context.Plan, failed.Attempt, failed.Failure);

        SagaState GivenUp() => GiveUp(context, saga, round, decisive);
    }

    private static SagaDecision Advance(DecisionContext context, SagaState saga, SagaAttempt attempt, CallOutcome.Done reply)
    {
        var step = context.Plan.Steps[attempt.Step];
        var result = new SagaResult(step.Name, new JsonText(reply.Result)) { Unchanged = reply.Unchanged };
        var moved = SagaProgress.AddResult(context, SagaSignals.Take(saga, step), result, attempt.Number);

        // A step without a result always fits, so an operator can mark this one as done.
        if (reply.Result != CallOutcome.Done.NoResult && moved.CheckSize() is not null)
        {
            return context.GetStuck(SagaRequests.DoubtAll(saga), new SagaIncident.ResultTooLarge(step.Name, Item: null));
        }

        var isGroupOpen = moved.Step is not null && SagaPath.AreParallel(context.Plan, attempt.Step, moved.Cursor);
        if (!isGroupOpen) return SagaProgress.Arrive(context, context.NewRound(moved), DueChange.Keep);

        // The other members of the group were called too. They are in doubt until their own outcomes are decided.
        var next = context.NewRound(moved) with
        {
            Attempts = saga.Attempts,
            CallSince = saga.CallSince,
            InProgressSince = saga.InProgressSince,
        };
        return context.Continue(SagaRequests.DoubtAll(next), DueChange.Keep);
    }

    /// <summary>Leaves the saga to another build. If one failure leaves a doubt, that build repeats the whole round as in doubt.</summary>
    private static SagaDecision AwaitBuild(DecisionContext context, List<FailedAttempt> round, FailedAttempt decisive)
    {
        var leavesDoubt = round.Exists(failed => SagaRequests.LeavesDoubt(context.Plan, failed));
        return SagaMachine.AwaitBuild(context with { InFlight = leavesDoubt ? InFlight.Unknown : InFlight.None }, decisive.Failure);
    }

    private static SagaDecision SendNewRequest(DecisionContext context, SagaState saga, FailedAttempt refused, double jitter)
    {
        var counted = CountRefusal(context, NoteEndOfRequest(context, saga, refused), refused);
        return SagaRetries.SendNewRequest(context, counted, refused, jitter);
    }

    private static SagaDecision SkipRefused(DecisionContext context, SagaState saga, FailedAttempt refused)
    {
        var step = context.Plan.Steps[refused.Attempt.Step].Name;
        var counted = CountRefusal(context, NoteEndOfRequest(context, saga, refused), refused);
        return Skip(context, counted.WithRefusals(step, counted.RefusalsOf(step) with { Code = refused.Failure.Code }));
    }

    private static SagaDecision Skip(DecisionContext context, SagaState saga)
        => SagaProgress.Arrive(context, SagaProgress.Skip(context, saga), DueChange.Keep);

    /// <summary>Stores how the last round of a step has ended, and which requests it leaves in doubt.</summary>
    private static SagaState GiveUp(DecisionContext context, SagaState saga, List<FailedAttempt> round, FailedAttempt decisive)
    {
        saga = SagaRequests.NoteFailures(saga, context.Plan, round);

        // After a counted refusal, an operator's retry is a new request too.
        saga = CountRefusal(context, saga, decisive);

        // Of a batch, only one item is noted. The others could push everything else out of the history.
        var noted = decisive.Attempt.Item is null ? round : [decisive];
        foreach (var failed in noted)
        {
            var outcome = failed.Failure.Kind.MayHaveRun() ? "in-doubt" : "refused";
            saga = saga.AddFailure(context.Now, context.Plan.Steps[failed.Attempt.Step], failed, outcome);
        }

        return saga with { Attempts = decisive.Attempt.Number };
    }

    /// <summary>Raises the number in the step's request id, if the failure is a refusal that the step retries.</summary>
    private static SagaState CountRefusal(DecisionContext context, SagaState saga, FailedAttempt failed)
    {
        var step = context.Plan.Steps[failed.Attempt.Step];
        if (!SagaTable.CountsAsRetriedRefusal(step, failed.Attempt, failed.Failure)) return saga;
        return saga.WithRefusals(step.Name, new StepRefusals(saga.RefusalsOf(step.Name).Count + 1, Code: null));
    }

    /// <summary>Adds the failure of a step that expects refusals to the history. The entry counts requests instead of attempts.</summary>
    private static SagaState NoteEndOfRequest(DecisionContext context, SagaState saga, FailedAttempt failed)
    {
        if (failed.Failure.Kind == FailureKind.HeldBack) return saga;

        var step = context.Plan.Steps[failed.Attempt.Step];
        var request = failed.Attempt with { Number = saga.RefusalsOf(step.Name).Count + 1 };
        var outcome = failed.Failure.Kind == FailureKind.Refused ? "refused" : "failed";
        return saga.AddFailure(context.Now, step, failed with { Attempt = request }, outcome);
    }
}

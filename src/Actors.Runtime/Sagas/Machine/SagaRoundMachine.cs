using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>Decides all outcomes of a round, and returns them as one write.</summary>
internal static class SagaRoundMachine
{
    /// <summary>Stores the doubts that the round has ended, then its results, and then what follows from its failures.</summary>
    /// <param name="context">The context.</param>
    /// <param name="round">The attempts of the round, with their outcomes.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens a delay by up to a half.</param>
    public static SagaDecision Decide(DecisionContext context, IReadOnlyList<EndedAttempt> round, double jitter)
    {
        var done = EndedAttempt.DoneOf(round);
        var failures = EndedAttempt.FailedOf(round);

        var decision = NoteGuess(context, round);
        Then(SagaDoubtMachine.End(Current(), done, failures));
        if (round[0].Attempt.Item is not null) Then(SagaLoopMachine.Record(Current(), done, failures));
        else foreach (var (attempt, reply) in done) Then(SagaStepMachine.Done(Current(), attempt, reply));

        if (failures.Count > 0) Then(SagaStepMachine.Failed(Current(), failures, jitter));
        return decision;

        DecisionContext Current() => context.With(decision.Reply.Image.State);

        void Then(SagaDecision next) => decision = SagaDecisions.Join(decision, next);
    }

    /// <summary>Notes in the saga's history and tags that a response was taken for a refusal because of its wording.</summary>
    private static SagaDecision NoteGuess(DecisionContext context, IReadOnlyList<EndedAttempt> round)
    {
        var guessed = round.FirstOrDefault(ended => ended.Outcome.IsGuess)?.Attempt;
        if (guessed is not { } attempt || context.Saga is not { } saga || saga.IsFinal()) return SagaDecisions.Keep(context.Image);
        var noted = LegacyConflicts.Note(saga, context.Plan.Steps[attempt.Step].Name, attempt.Item, context.Now);
        return SagaDecisions.Write(context.Image, noted, SagaAction.None.Instance, DueChange.Keep);
    }
}

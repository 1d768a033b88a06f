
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

        var decision = SagaDecisions.Keep(context.Image);
        Then(SagaDoubtMachine.End(Current(), done, failures));
        if (round[0].Attempt.Item is not null) Then(SagaLoopMachine.Record(Current(), done, failures));
        else foreach (var (attempt, reply) in done) Then(SagaStepMachine.Done(Current(), attempt, reply));

        if (failures.Count > 0) Then(SagaStepMachine.Failed(Current(), failures, jitter));
        return decision;

        DecisionContext Current() => context.With(decision.Reply.Image.State);

        void Then(SagaDecision next) => decision = SagaDecisions.Join(decision, next);
    }
}

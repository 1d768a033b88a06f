using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>Adds what the machines cannot know to each decision that can move a saga: a restore, and the requests that come next.</summary>
internal sealed class SagaWrites(string id, SagaRegistry registry)
{
    internal Func<RecordImage<SagaState>, Moment, SagaDecision> Of(Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
        => (image, now) => Decide(image, now, decide);

    private SagaDecision Decide(RecordImage<SagaState> image, Moment now, Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
    {
        var decision = decide(SagaRecovery.Notice(image, registry.PlanOf(image.State)), now);
        if (decision is not { Writes: true, Next: { } next } || registry.BlueprintOf(next) is not { } blueprint) return decision;

        decision = LocalSteps.AddTo(id, blueprint, image, decision, now);
        next = RequestFingerprints.Update(id, blueprint, image.State, decision.Next!);
        return decision with { Next = next, Reply = decision.Reply with { Image = decision.Reply.Image with { State = next } } };
    }
}

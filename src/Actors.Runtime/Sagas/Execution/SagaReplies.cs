using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Reads and describes a saga for the callers of its grain. It runs on the scheduler of that grain.</summary>
internal sealed class SagaReplies(RecordKey key, SagaCommitter committer, SagaRegistry registry, SagaCatalog catalog)
{
    /// <summary>Reads the saga for a caller. The store need not confirm one that has ended.</summary>
    internal Task<RecordImage<SagaState>> ReadAsync()
        => committer.Saga.Phase() == SagaPhase.Ended ? committer.ReadDurableAsync() : committer.ReadAsync();

    internal async Task<SagaReply> DescribeAsync(bool withCalls, CancellationToken cancellationToken)
    {
        var image = await ReadAsync();
        if (image.State is { } saga) return new SagaReply.Done(Describe(saga) with { Calls = withCalls ? CallsOf(saga) : [] });
        return await RefuseMissingAsync(cancellationToken);
    }

    internal async Task<SagaReply> RefuseMissingAsync(CancellationToken cancellationToken)
    {
        var definition = key.Kind[SagaKeys.KindPrefix.Length..];
        var isDefined = await catalog.NewestAsync(definition, cancellationToken) is not null;
        return new SagaReply.Refused(isDefined ? SagaDecisions.NotFound() : registry.RefuseUnknown(definition));
    }

    internal SagaReply Of(MachineReply reply) => reply.Refusal is { } refusal
        ? new SagaReply.Refused(refusal)
        : new SagaReply.Done(Describe(reply.Image.State!), reply.Created);

    internal SagaDescription Describe(SagaState saga) => registry.PlanOf(saga) is { } plan
        ? SagaDescriptions.Of(key.Key, saga, plan) with { Undo = SagaCompensation.StepsToUndo(saga, plan) }
        : SagaDescriptions.WithoutPlan(key.Key, saga, registry.ExplainMissing(saga));

    private ImmutableArray<SagaCall> CallsOf(SagaState saga)
        => registry.BlueprintOf(saga) is { } blueprint
            ? OpenCalls.Describe(key.Key, SagaSecrets.Mark(saga, blueprint), blueprint, committer.Options)
            : [];
}

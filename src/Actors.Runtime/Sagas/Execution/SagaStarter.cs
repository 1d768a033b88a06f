using Actors.Attempts;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Finds the definition for a start, and commits the start. It runs on the scheduler of the saga's grain.</summary>
internal sealed class SagaStarter(
    RecordKey key, SagaCommitter committer, SagaDriver driver, SagaLog log, SagaRegistry registry, SagaCatalog catalog, SagaOptions options)
{
    private string Definition => key.Kind[SagaKeys.KindPrefix.Length..];

    private SagaReplies Replies => field ??= new SagaReplies(key, committer, registry, catalog);

    internal async Task<SagaReply> StartAsync(
        StartSaga request, SignalSaga? signal, ChildRequest? child, CancellationToken cancellationToken)
    {
        var blueprint = await catalog.NewestAsync(Definition, cancellationToken) ?? await OwnBlueprintAsync();
        if (blueprint is null) return new SagaReply.Refused(registry.RefuseUnknown(Definition));
        if (child is null && SagaRules.ValidateTags(request.Tags) is { } wrong) return new SagaReply.Refused(wrong);

        var start = new StartReader(key.Key, blueprint, registry, options).Read(request, signal, committer.Saga, committer.Now.Utc, child);
        var reply = await committer.CommitOrConfirmAsync(context => start.Decide(context, blueprint));
        if (reply.Created)
        {
            SagaInstruments.Started(Definition);
            driver.Drive();
        }

        // A signal reaches the saga even if its start is refused for other input.
        var saga = reply.Image.State;
        var isAccepted = reply.Refusal is null || signal is not null;
        var isOfOneTenant = saga?.Context.Tenant is { } owner && owner == start.Origin.Context?.Tenant;
        if (reply.HasOtherContext && isAccepted && !isOfOneTenant) log.OtherContext(saga!, ActorsContext.Current);
        if (reply.Refusal is { } refusal) return new SagaReply.Refused(refusal);

        // The caller has also created the saga if an earlier attempt of its call did, whose reply was lost.
        var isCreator = (saga!.CallerNonce ?? saga.Start) == start.Origin.Nonce;
        return new SagaReply.Done(Replies.Describe(saga), isCreator) { HasOtherContext = reply.HasOtherContext };
    }

    /// <summary>
    /// Returns the existing saga's definition, so that a repeated start finds the saga even after that definition was deleted.
    /// </summary>
    private async Task<SagaBlueprint?> OwnBlueprintAsync()
    {
        await committer.ConfirmAsync();
        return committer.Saga is { } saga ? registry.BlueprintOf(saga) : null;
    }
}

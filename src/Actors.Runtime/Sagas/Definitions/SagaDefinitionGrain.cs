using Actors.Commands;
using Actors.Outbound;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Actors.Sagas.Definitions;

/// <summary>Owns the versions of one definition in JSON.</summary>
[Reentrant, GrainType(GrainTypes.SagaDefinition)]
internal sealed class SagaDefinitionGrain(
    SagaRegistry registry,
    SagaCatalog catalog,
    ICommandTargets targets,
    IGrainlessRecords grainless,
    OutboundCaller caller)
    : RecordGrain<SagaDefinitionState>(SagaDefinitionState.Type), ISagaDefinitionGrain
{
    public async Task<SagaDefinitionReply> DefineAsync(int version, string document, CancellationToken cancellationToken)
    {
        if (version < 1) return Refuse(ActorsErrorCode.InvalidRequest, $"The version is {version}. Use 1 or more.");
        if (registry.Names.Contains(Key.Key)) return Refuse(ActorsErrorCode.SagaDefinitionConflict, $"'{Key.Key}' is the name of a saga class. Use another name.");
        if (grainless.Reserves(SagaKeys.Kind(Key.Key)))
        {
            return Refuse(ActorsErrorCode.SagaDefinitionConflict, $"'{Key.Key}' is the name of a registered class. Use another name.");
        }

        try
        {
            var blueprint = catalog.Read(Key.Key, version, document);
            if (SagaDefinitionMachine.Define(Cell.Image, blueprint.Plan, document).Writes)
            {
                catalog.CheckNew(blueprint);
                await blueprint.CheckAsync(targets, caller, cancellationToken);
                await StoreAsync(blueprint, cancellationToken);
            }

            var reply = await Cell.ExecuteAsync((image, _) => SagaDefinitionMachine.Define(image, blueprint.Plan, document));

            // Another activation may have deleted the version that this one has in memory.
            if (reply is not SagaDefinitionReply.Done { Created: true }) await Cell.ConfirmAsync();
            return reply is SagaDefinitionReply.Done done ? Announce(done, blueprint) : reply;
        }
        catch (DefinitionException exception)
        {
            return new SagaDefinitionReply.Refused(new Refusal(ActorsErrorCode.InvalidSagaDefinition, exception.Message).With("pointer", exception.Pointer));
        }
    }

    public async Task<SagaDefinitionReply> DescribeAsync(int version, CancellationToken cancellationToken)
    {
        var hash = await Cell.ReadAsync((image, _) => image.State?.Hashes.GetValueOrDefault(version));
        return hash is not null && await catalog.FindAsync(new SagaVersion(Key.Key, version, hash), cancellationToken) is { } found
            ? new SagaDefinitionReply.Done(found.Plan, found.Document)
            : Refuse(ActorsErrorCode.UnknownSagaDefinition, $"There is no version {version} of '{Key.Key}' in JSON. GET /v1/saga-definitions lists the definitions.");
    }

    public async Task<Refusal?> DeleteAsync(int version, string hash, CancellationToken cancellationToken)
    {
        var exists = await Cell.ReadAsync((image, _) => SagaDefinitionMachine.Delete(image, version, hash).Writes);
        if (!exists) return null;

        var unfinished = await catalog.CountUnfinishedAsync(Key.Key, version, cancellationToken);
        if (unfinished > 0)
        {
            var detail = $"Version {version} of '{Key.Key}' has sagas that have not ended: {unfinished}. Wait for them, or end them first.";
            return new Refusal(ActorsErrorCode.SagaDefinitionInUse, detail);
        }

        await Cell.ExecuteAsync((image, _) => SagaDefinitionMachine.Delete(image, version, hash));
        return null;
    }

    public override Task WakeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static SagaDefinitionReply.Refused Refuse(ActorsErrorCode code, string detail) => new(new Refusal(code, detail));

    /// <summary>A repeat is announced too, because its first reply may have been lost.</summary>
    private SagaDefinitionReply.Done Announce(SagaDefinitionReply.Done reply, JsonBlueprint blueprint)
        => catalog.Announce(blueprint) is { IsEmpty: false } warnings ? reply with { Warnings = warnings } : reply;

    /// <summary>The document is durable before a version names it. One that no version names is harmless.</summary>
    private async Task StoreAsync(JsonBlueprint blueprint, CancellationToken cancellationToken)
    {
        var cell = new RecordCell<SagaDocument>(
            SagaCatalog.KeyOf(blueprint.Plan.Hash), ServiceProvider.GetRequiredService<StoreRecords>(), SagaDocument.Type, Time, deactivate: _ => { });
        await cell.LoadAsync(cancellationToken);
        if (!cell.Image.Exists) await cell.ExecuteAsync((_, _) => Decide.Write(new SagaDocument(blueprint.Document), true));
    }
}

using Actors.Entities.Queries;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Entities;

/// <summary>Lists and counts entities. Runs on the silo that receives the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.EntityIndex)]
internal sealed class EntityIndexGrain(StoreListings store, EntityRegistry registry, IndexCatalog indexes) : WorkerGrain, IEntityIndexGrain
{
    public async Task<Page<EntityDescription>> ListAsync(ListEntities request, CancellationToken cancellationToken)
    {
        if (Validate(request) is { } refusal) return new Page<EntityDescription>([], Refusal: refusal);
        return await RecordListing.PageAsync(
            store, Query(request) with { Limit = request.Limit }, request.Cursor, record => Describe(record, request), cancellationToken);
    }

    public async Task<ItemCount> CountAsync(ListEntities request, CancellationToken cancellationToken)
        => Validate(request) is { } refusal
            ? new ItemCount(0, refusal)
            : new ItemCount(await store.AskAsync(one => one.CountAsync(Query(request), cancellationToken)));

    public Task<Page<EntityTypeDescription>> ListTypesAsync(CancellationToken cancellationToken)
        => Task.FromResult(new Page<EntityTypeDescription>([.. registry.Descriptions.Select(indexes.WithIndexes)]));

    private Refusal? Validate(ListEntities request)
    {
        if (registry.Find(request.Type) is null) return registry.RefuseUnknown(request.Type);
        return (request.Tag is { } tag ? EntityRules.ValidateTags([tag]) : null) ?? RecordListing.ValidatePrefix(request.Prefix);
    }

    private static RecordQuery Query(ListEntities request) => new()
    {
        Kind = EntityAttribute.KindOf(request.Type),
        KeyPrefix = request.Prefix,
        Status = EntityState.Present,
        Tag = request.Tag,
    };

    private static EntityDescription Describe(StoredRecord record, ListEntities request)
    {
        var entity = EntityDescriptions.Of(record.Key, EntityState.Type.Read(record));
        return request.IsSummary ? entity with { State = "", Timers = [] } : entity;
    }
}

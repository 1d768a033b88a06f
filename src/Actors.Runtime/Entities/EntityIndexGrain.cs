using Actors.Entities.Queries;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Entities;

/// <summary>Lists and counts entities. Runs on the silo that receives the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.EntityIndex)]
internal sealed class EntityIndexGrain(StoreListings store, StoreRecords rows, EntityRegistry registry, IndexCatalog indexes)
    : WorkerGrain, IEntityIndexGrain
{
    public async Task<Page<EntityDescription>> ListAsync(ListEntities request, CancellationToken cancellationToken)
    {
        if (Validate(request) is { } refusal) return new Page<EntityDescription>([], Refusal: refusal);
        var query = Query(request) with { Limit = request.Limit };
        var page = await RecordListing.PageAsync(
            store, query, request.Cursor, record => new Row(record.Key, EntityState.Type.Read(record)), cancellationToken);
        var now = await ReadClockAsync(page, cancellationToken);
        var listed = page.Items.Where(row => ListsFailures(request) || row.State.IsLive(now));
        return new Page<EntityDescription>([.. listed.Select(row => Describe(row, request, now))], page.NextCursor, page.Refusal);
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

    private RecordQuery Query(ListEntities request) => new()
    {
        Kind = EntityAttribute.KindOf(request.Type),
        KeyPrefix = request.Prefix,
        Status = ListsFailures(request) ? null : EntityState.Present,
        Tag = request.Tag,
        Viewer = registry.FindViewer(EntityAttribute.KindOf(request.Type)),
    };

    /// <summary>A send outlasts its entity, so the failures include rows without one.</summary>
    private static bool ListsFailures(ListEntities request) => request.Tag == TimerMachine.FailedTag;

    private static EntityDescription Describe(Row row, ListEntities request, DateTimeOffset now)
    {
        var entity = EntityDescriptions.Of(row.Key, row.State);
        if (request.IsSummary) return entity with { State = "", Timers = [] };
        return row.State.IsLive(now) ? entity : entity with { State = "" };
    }

    /// <summary>Returns the database's time, or the earliest one if no entity of the page can expire.</summary>
    private async Task<DateTimeOffset> ReadClockAsync(Page<Row> page, CancellationToken cancellationToken)
    {
        var first = page.Items.Where(row => row.State.ExpiresAt is not null).MinBy(row => row.State.ExpiresAt);
        if (first is null) return DateTimeOffset.MinValue;
        return (await rows.AskAsync(one => one.ReadAsync(first.Key, cancellationToken))).Now;
    }

    private sealed record Row(RecordKey Key, EntityState State);
}

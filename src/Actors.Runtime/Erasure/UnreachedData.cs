using System.Collections.Immutable;
using Actors.Entities;
using Actors.Outboxes;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Finds the places where the purge of a tag can leave data without counting it.</summary>
internal sealed class UnreachedData(StoreListings store, EntityRegistry entities, IGrainFactory grains)
{
    /// <summary>Call it before the first entity is purged, because a purged entity has no tags.</summary>
    internal async Task<ImmutableArray<string>> FindAsync(string tag, CancellationToken cancellationToken)
    {
        List<string> places = [];
        foreach (var kind in entities.TypeNamesOfUsers.Select(EntityAttribute.KindOf))
        {
            var present = new RecordQuery { Kind = kind, Status = EntityState.Present, CountMax = 1 };
            if (await ExistsAsync(present with { Tag = tag }, cancellationToken)) continue;
            if (await ExistsAsync(present, cancellationToken)) places.Add(kind);
        }

        // A failed message waits for an operator, whose retry would start the tenant's work again.
        var directory = grains.GetRecordGrain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey);
        var outboxes = await directory.ListAsync(cancellationToken);
        places.AddRange(outboxes.Select(outbox => $"{OutboxRules.GrainType}/{outbox.Name}"));
        return [.. places.Order(StringComparer.Ordinal)];
    }

    private async Task<bool> ExistsAsync(RecordQuery query, CancellationToken cancellationToken)
        => await store.AskAsync(one => one.CountAsync(query, cancellationToken)) > 0;
}

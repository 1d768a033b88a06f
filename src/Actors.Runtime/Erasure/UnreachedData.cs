using System.Collections.Immutable;
using Actors.Entities;
using Actors.Outboxes;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Finds the places where the purge of a tag can leave data without counting it.</summary>
internal sealed class UnreachedData(StoreListings store, EntityRegistry entities, IGrainFactory grains)
{
    internal async Task<ImmutableArray<string>> FindAsync(TagScope scope, CancellationToken cancellationToken)
    {
        var tag = scope.Tag;

        // "tenant:" of "tenant:acme". An entity with such a tag is known to be this tenant's or another's.
        var prefix = tag[..(tag.IndexOf(':', StringComparison.Ordinal) + 1)];
        List<string> places = [];
        foreach (var kind in entities.TypeNamesOfUsers.Select(EntityAttribute.KindOf))
        {
            var isLeft = scope.LeavesShared && entities.IsShared(kind);
            if (isLeft && prefix == Tenants.TagPrefix) continue;
            if (isLeft && await HasTaggedAsync(kind, tag, cancellationToken)) places.Add(kind);
            else if (await HasUntaggedAsync(kind, prefix, cancellationToken)) places.Add(kind);
        }

        // A failed message waits for an operator, whose retry would start the tenant's work again.
        var directory = grains.GetRecordGrain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey);
        var outboxes = await directory.ListAsync(cancellationToken);
        places.AddRange(outboxes.Select(outbox => $"{OutboxRules.GrainType}/{outbox.Name}"));
        return [.. places.Order(StringComparer.Ordinal)];
    }

    private async Task<bool> HasTaggedAsync(string kind, string tag, CancellationToken cancellationToken)
        => await store.AskAsync(one => one.CountAsync(new RecordQuery { Kind = kind, Tag = tag, CountMax = 1 }, cancellationToken)) > 0;

    /// <summary>Examines one page, because no index has the entities that lack a tag.</summary>
    private async Task<bool> HasUntaggedAsync(string kind, string prefix, CancellationToken cancellationToken)
    {
        var query = new RecordQuery
        {
            Kind = kind,
            Status = EntityState.Present,
            Limit = RecordQuery.LimitMax,
            BytesMax = RecordPage.BytesMax,
            EmptiesUndecryptable = true,
        };
        var page = await store.AskAsync(one => one.PageAsync(query, cancellationToken));
        return page.Records.Any(entity => !entity.Tags.Any(tag => tag.StartsWith(prefix, StringComparison.Ordinal)));
    }
}

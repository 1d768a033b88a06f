using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>What all databases have for a query: the rows of its ranges, together with those marked rows that belong into them.</summary>
/// <param name="Page">The first rows, in order. It can have entities that have expired.</param>
/// <param name="Entities">Those of the page that can be read, and have not expired.</param>
/// <param name="Count">The number of all matches, if the query counts.</param>
/// <param name="Unreadable">The first ids of the entities that could not be read.</param>
internal sealed record QueryMatches(RecordPage Page, IReadOnlyList<EntityDescription> Entities, long Count, ImmutableArray<string> Unreadable)
{
    /// <exception cref="QueryRefusedException">An entity could be missing from the result.</exception>
    internal static async Task<QueryMatches> ReadAsync(
        StoreListings store, IndexedType type, QueryPlan plan, CancellationToken cancellationToken)
    {
        var query = plan.Entries;
        var indexes = store.Entries;
        var reads = await store.AskAsync(_ => indexes.ReadAsync(query, cancellationToken));
        if (reads.Any(read => read.Registration is not { IsUsable: true })) throw Incomplete(type, plan, "is being built");
        if (reads.Any(read => read.Marked.HasMore))
        {
            throw Incomplete(type, plan, "is catching up with the writes of silos that do not declare it");
        }

        var marked = reads.SelectMany(read => read.Marked.Records)
            .Where(row => EntryTags.Find(row.Tags, query.Index) is null)
            .Select(row => row with { Tags = type.EntriesOf(row).Tags })
            .ToList();
        var matches = new RecordPage([.. marked.Where(query.Matches)], HasMore: false);
        var unreadable = marked.Where(row => row.Tags.Contains(EntryTags.Unreadable(query.Index))).Select(row => row.Key)
            .Concat(reads.SelectMany(read => read.Unreadable).Select(key => RecordKey.Create(query.Kind, key)));
        var page = RecordPage.Merge([.. reads.Select(read => read.Page), matches], query.Order, query.PageSize);
        var (entities, damaged) = Describe(store, page, reads.Max(read => read.Now));
        return new QueryMatches(
            page,
            entities,
            reads.Sum(read => read.Count) + matches.Records.Count,
            [.. unreadable.Union(damaged).Order(Utf8KeyOrder.Instance).Take(EntryQuery.UnreadableMax).Select(key => key.Key)]);
    }

    /// <summary>A row keeps its index entries if it is damaged later, or needs a key that this silo lacks.</summary>
    private static (List<EntityDescription> Entities, List<RecordKey> Damaged) Describe(
        StoreListings store, RecordPage page, DateTimeOffset now)
    {
        List<EntityDescription> entities = [];
        List<RecordKey> damaged = [];
        foreach (var row in page.Records)
        {
            var state = store.ReadOrSkip(EntityState.Type, row);
            if (state is null) damaged.Add(row.Key);
            else if (state.IsLive(now)) entities.Add(EntityDescriptions.Of(row.Key, state));
        }

        return (entities, damaged);
    }

    private static QueryRefusedException Incomplete(IndexedType type, QueryPlan plan, string reason)
    {
        var detail = $"The index ({plan.Index.Name}) of the entity type '{type.Name}' {reason}. Try again later. "
            + "If this lasts, see the log of the silos.";
        return new QueryRefusedException(new Refusal(ActorsErrorCode.IndexBuilding, detail).With("retryAfterSeconds", 1));
    }
}

using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>What all databases have for a query: the rows of its ranges, together with those marked rows that belong into them.</summary>
/// <param name="Page">The first rows, in order. It can have entities that have expired.</param>
/// <param name="Count">The number of all matches, if the query counts.</param>
/// <param name="Unreadable">The first ids of the entities that could not be read.</param>
/// <param name="Now">The clock of the databases.</param>
internal sealed record QueryMatches(RecordPage Page, long Count, ImmutableArray<string> Unreadable, DateTimeOffset Now)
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
        return new QueryMatches(
            RecordPage.Merge([.. reads.Select(read => read.Page), matches], query.Order, query.PageSize),
            reads.Sum(read => read.Count) + matches.Records.Count,
            [.. unreadable.Order(Utf8KeyOrder.Instance).Take(EntryQuery.UnreadableMax).Select(key => key.Key)],
            reads.Max(read => read.Now));
    }

    /// <summary>Describes the entities of the page that have not expired.</summary>
    internal IEnumerable<EntityDescription> Describe()
        => from row in Page.Records
           let state = EntityState.Type.Read(row)
           where state.IsLive(Now)
           select EntityDescriptions.Of(row.Key, state);

    private static QueryRefusedException Incomplete(IndexedType type, QueryPlan plan, string reason)
    {
        var detail = $"The index ({plan.Index.Name}) of the entity type '{type.Name}' {reason}. Try again later. "
            + "If this lasts, see the log of the silos.";
        return new QueryRefusedException(new Refusal(ActorsErrorCode.IndexBuilding, detail).With("retryAfterSeconds", 1));
    }
}

using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Entities.Queries;

/// <summary>Answers queries from the indexes. Runs on the silo that receives the call.</summary>
[StatelessWorker, Reentrant, GrainType(IEntityQueryGrain.TypeName)]
internal sealed class EntityQueryGrain(StoreListings store, EntityRegistry registry, IndexCatalog catalog, TimeProvider time)
    : WorkerGrain, IEntityQueryGrain
{
    public Task<QueryReply> QueryAsync(QueryEntities request, CancellationToken cancellationToken)
        => AnswerAsync(request, request.Limit, request.Cursor, async (type, plan) =>
        {
            var all = plan.Entries;
            var query = all with { Limit = request.Limit, After = request.Cursor is { } cursor ? QueryCursor.Read(all, cursor) : null };
            var found = await QueryMatches.ReadAsync(store, type, plan with { Entries = query }, cancellationToken);
            return new QueryReply
            {
                Items = [.. found.Entities.Select(entity => request.IsSummary ? entity with { State = "" } : entity)],
                NextCursor = found.Page.HasMore ? QueryCursor.Write(all, all.PositionOf(found.Page.Records[^1])) : null,
                Unreadable = found.Unreadable,
            };
        });

    public Task<QueryReply> CountAsync(QueryEntities request, CancellationToken cancellationToken)
        => AnswerAsync(request, limit: 1, cursor: null, async (type, plan) =>
        {
            var counting = plan with { Entries = plan.Entries with { Limit = 0, Counts = true } };
            var found = await QueryMatches.ReadAsync(store, type, counting, cancellationToken);
            return new QueryReply { Count = found.Count, Unreadable = found.Unreadable };
        });

    private static Refusal RefuseOutdated(IndexedType type, IndexDefinition index)
    {
        var members = string.Join(", ", index.Members.Select(member => member.Declaration));
        var declaration = FormattableString.Invariant($"[Indexed({members}, Version = {index.Version + 1})]");
        var detail = $"The index ({index.Name}) of the entity type '{type.Name}' has values that this build computes differently. "
            + $"To build it again, change its attribute on {TypeNames.Of(type.Class)} to {declaration}.";
        return new Refusal(ActorsErrorCode.IndexMissing, detail).With("declaration", declaration);
    }

    /// <summary>Uses the first index that is complete, so that a new one does not stop the queries that an older one answers.</summary>
    private async Task<QueryReply> AnswerFromIndexAsync(
        IndexedType type, QueryEntities request, string? cursor, Func<IndexedType, QueryPlan, Task<QueryReply>> answer)
    {
        var all = QueryPlanner.Plan(type, request);
        List<QueryPlan> plans = cursor is null ? [.. all] : [QueryCursor.FindPlan(all, cursor)];
        var current = plans.FindAll(plan => !catalog.IsOutdated(plan.Index));
        if (current.Count == 0) return new QueryReply { Refusal = RefuseOutdated(type, plans[0].Index) };

        Refusal? incomplete = null;
        foreach (var plan in current)
        {
            try
            {
                return await answer(type, plan with { Entries = plan.Entries with { Viewer = registry.FindViewer(type.Kind) } });
            }
            catch (QueryRefusedException exception) when (exception.Refusal.Code == ActorsErrorCode.IndexBuilding)
            {
                incomplete ??= exception.Refusal;
            }
        }

        return new QueryReply { Refusal = incomplete };
    }

    private async Task<QueryReply> AnswerAsync(
        QueryEntities request, int limit, string? cursor, Func<IndexedType, QueryPlan, Task<QueryReply>> answer)
    {
        if (catalog.Find(request.Type) is not { } type) return new QueryReply { Refusal = registry.RefuseUnknown(request.Type) };
        var started = time.GetTimestamp();
        QueryReply reply;
        try
        {
            var wrong = RecordListing.Validate(new RecordQuery { Kind = type.Kind, KeyPrefix = request.Prefix, Limit = limit });
            reply = wrong is null ? await AnswerFromIndexAsync(type, request, cursor, answer) : new QueryReply { Refusal = wrong };
        }
        catch (QueryRefusedException exception)
        {
            reply = new QueryReply { Refusal = exception.Refusal };
        }

        QueryInstruments.Answered(type.Name, reply, time.GetElapsedTime(started));
        return reply;
    }
}

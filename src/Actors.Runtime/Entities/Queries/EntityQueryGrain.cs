using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Entities.Queries;

/// <summary>Answers queries from the indexes. Runs on the silo that receives the call.</summary>
[StatelessWorker, Reentrant, GrainType(IEntityQueryGrain.TypeName)]
internal sealed class EntityQueryGrain(IRecordStore store, EntityRegistry registry, IndexCatalog catalog, TimeProvider time)
    : WorkerGrain, IEntityQueryGrain
{
    public Task<QueryReply> QueryAsync(QueryEntities request, CancellationToken cancellationToken)
        => AnswerAsync(request, request.Limit, async (type, plan) =>
        {
            var range = plan.Entries;
            var query = range with { Limit = request.Limit, After = request.Cursor is { } cursor ? QueryCursor.Read(range, cursor) : null };
            var found = await QueryMatches.ReadAsync(store, type, plan with { Entries = query }, cancellationToken);
            return new QueryReply
            {
                Items = [.. found.Describe().Select(entity => request.IsSummary ? entity with { State = "" } : entity)],
                NextCursor = found.Page.HasMore ? QueryCursor.Write(range, range.PositionOf(found.Page.Records[^1])) : null,
                Unreadable = found.Unreadable,
            };
        });

    public Task<QueryReply> CountAsync(QueryEntities request, CancellationToken cancellationToken)
        => AnswerAsync(request, limit: 1, async (type, plan) =>
        {
            var counting = plan with { Entries = plan.Entries with { Limit = 0, Counts = true } };
            var found = await QueryMatches.ReadAsync(store, type, counting, cancellationToken);
            return new QueryReply { Count = found.Count, Unreadable = found.Unreadable };
        });

    private async Task<QueryReply> AnswerAsync(QueryEntities request, int limit, Func<IndexedType, QueryPlan, Task<QueryReply>> answer)
    {
        if (catalog.Find(request.Type) is not { } type) return new QueryReply { Refusal = registry.RefuseUnknown(request.Type) };
        var started = time.GetTimestamp();
        QueryReply reply;
        try
        {
            var wrong = RecordListing.Validate(new RecordQuery { Kind = type.Kind, KeyPrefix = request.Prefix, Limit = limit });
            reply = wrong is null ? await answer(type, QueryPlanner.Plan(type, request)) : new QueryReply { Refusal = wrong };
        }
        catch (QueryRefusedException exception)
        {
            reply = new QueryReply { Refusal = exception.Refusal };
        }

        QueryInstruments.Answered(type.Name, reply, time.GetElapsedTime(started));
        return reply;
    }
}

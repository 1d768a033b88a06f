using Actors.Calls;

namespace Actors.Entities.Queries;

/// <summary>Sends queries to a silo, with the timeouts of lists.</summary>
internal static class QueryCalls
{
    internal static async Task<QueryPage<EntityDescription>> PageAsync(
        GrainCalls calls, QueryEntities request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        var reply = await AskAsync(calls, (grain, attempt) => grain.QueryAsync(request, attempt), cancellationToken).ConfigureAwait(false);
        return new QueryPage<EntityDescription>(reply.Items, reply.NextCursor, reply.Unreadable);
    }

    internal static async Task<QueryCount> CountAsync(GrainCalls calls, QueryEntities request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        var reply = await AskAsync(calls, (grain, attempt) => grain.CountAsync(request, attempt), cancellationToken).ConfigureAwait(false);
        return new QueryCount(reply.Count, reply.Unreadable);
    }

    private static async Task<QueryReply> AskAsync(
        GrainCalls calls, Func<IEntityQueryGrain, CancellationToken, Task<QueryReply>> ask, CancellationToken cancellationToken)
    {
        return (await calls.ListAsync(AttemptAsync, cancellationToken).ConfigureAwait(false)).Items[0];

        async Task<Page<QueryReply>> AttemptAsync(CancellationToken attempt)
        {
            var reply = await ask(calls.Grain<IEntityQueryGrain>(IEntityQueryGrain.TypeName, "0"), attempt).ConfigureAwait(false);
            return new Page<QueryReply>([reply], Refusal: reply.Refusal);
        }
    }
}

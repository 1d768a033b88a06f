using System.Security.Cryptography;
using System.Text;
using Actors;
using Actors.Calls;
using Actors.Entities;
using Actors.Erasure;
using Actors.Sagas;

namespace Orleans;

/// <summary>Erases entities and sagas, with the contents of their events, receipts and dead letters.</summary>
public static class PurgeExtensions
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Purges an entity without calling its code, also one that cannot be read or was deleted. Returns when that is complete.
    /// </summary>
    /// <param name="entity">The entity.</param>
    /// <param name="options">The reason and the request id.</param>
    /// <param name="cancellationToken">Stops waiting. A purge that has begun continues.</param>
    /// <exception cref="ActorsException">The purge was refused, or the call failed; see <see cref="ActorsException.Code"/>.</exception>
    public static Task<PurgeResult> PurgeAsync<TEntity>(
        this EntityHandle<TEntity> entity, PurgeOptions? options = null, CancellationToken cancellationToken = default)
        where TEntity : class
    {
        ArgumentNullException.ThrowIfNull(entity);
        return entity.Entities.PurgeAsync(EntityHandle<TEntity>.TypeName, entity.Id, options, cancellationToken);
    }

    /// <summary>Purges an entity whose class is not available. Returns when that is complete.</summary>
    /// <param name="entities">The client.</param>
    /// <param name="type">The entity type, such as "customer".</param>
    /// <param name="id">The entity's id.</param>
    /// <param name="options">The reason and the request id.</param>
    /// <param name="cancellationToken">Stops waiting. A purge that has begun continues.</param>
    /// <exception cref="ActorsException">The purge was refused, or the call failed; see <see cref="ActorsException.Code"/>.</exception>
    public static async Task<PurgeResult> PurgeAsync(
        this EntityClient entities, string type, string id, PurgeOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entities);
        if ((Names.ValidateType("entity type", type) ?? Names.Validate("entity id", id)) is { } wrong) throw new ActorsException(wrong);
        var request = new PurgeRequest { Target = new PurgeTarget(EntityAttribute.KindOf(type), id) };
        return await RunAsync(entities.Calls, request, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Purges a saga that has ended. Returns when that is complete.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="options">The reason and the request id.</param>
    /// <param name="cancellationToken">Stops waiting. A purge that has begun continues.</param>
    /// <exception cref="ActorsException">
    /// <see cref="ActorsErrorCode.SagaNotEnded"/>, <see cref="ActorsErrorCode.NotFound"/>, or the call failed.
    /// </exception>
    public static Task<PurgeResult> PurgeAsync(
        this SagaHandle saga, PurgeOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(saga);
        var request = new PurgeRequest { Target = new PurgeTarget(SagaKeys.Kind(saga.Definition), saga.Id) };
        return RunAsync(saga.Calls, request, options, cancellationToken);
    }

    /// <summary>Purges all sagas that match and have ended, and counts those that have not. Returns when that is complete.</summary>
    /// <param name="sagas">The client.</param>
    /// <param name="filter">It needs a tag, a definition, a prefix, a code or a time. Its cursor, limit and order are ignored.</param>
    /// <param name="options">The reason and the request id.</param>
    /// <param name="cancellationToken">Stops waiting. A purge that has begun continues.</param>
    /// <exception cref="ActorsException">
    /// The filter is empty, has a prefix that was set to "" or null, or asks for sagas that have not ended. Or the call failed.
    /// </exception>
    public static Task<PurgeResult> PurgeAsync(
        this SagaClient sagas, ListSagas filter, PurgeOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(sagas);
        ArgumentNullException.ThrowIfNull(filter);
        return RunAsync(sagas, filter, onlyChecks: false, options, cancellationToken);
    }

    /// <summary>
    /// Removes all that has a tag: deletes the schedules, cancels and purges the jobs and sagas, and then purges the entities. It waits up
    /// to 10 s for work to end, and terminates nothing. All is gone only if <see cref="PurgeResult.Unfinished"/> is 0.
    /// </summary>
    /// <param name="actors">The client.</param>
    /// <param name="tag">The tag, such as "tenant:acme".</param>
    /// <param name="options">The reason and the request id. To purge what was left, call again with another request id.</param>
    /// <param name="cancellationToken">Stops waiting. A purge that has begun continues.</param>
    /// <exception cref="ActorsException">The tag is empty or invalid, the calling job or saga has it, or the call failed.</exception>
    /// <example>
    /// <code>
    /// PurgeResult result = await actors.StopAndPurgeAsync("tenant:acme");
    /// </code>
    /// </example>
    public static Task<PurgeResult> StopAndPurgeAsync(
        this ActorsClient actors, string tag, PurgeOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(tag);
        if (CallingWork.RefusePurge(tag) is { } own) return Task.FromException<PurgeResult>(new ActorsException(own));
        return RunAsync(actors.Entities.Calls, new PurgeRequest { Tag = tag }, options, cancellationToken);
    }

    /// <summary>Throws what a purge with this filter would be refused with.</summary>
    internal static Task CheckPurgeAsync(this SagaClient sagas, ListSagas filter, CancellationToken cancellationToken)
        => RunAsync(sagas, filter, onlyChecks: true, options: null, cancellationToken);

    private static Task<PurgeResult> RunAsync(
        SagaClient sagas, ListSagas filter, bool onlyChecks, PurgeOptions? options, CancellationToken cancellationToken)
    {
        if (filter.RefuseEmptyPrefix() is { } empty) return Task.FromException<PurgeResult>(new ActorsException(empty));
        var conditions = filter with
        {
            Prefix = filter.Prefix ?? "",
            Statuses = filter.Statuses.IsDefault ? [] : filter.Statuses,
            Cursor = null,
            Order = null,
            AsOf = null,
        };
        var request = new PurgeRequest { Sagas = conditions, EndedBy = filter.AsOf, OnlyChecks = onlyChecks };
        return RunAsync(sagas.Calls, request, options, cancellationToken);
    }

    private static async Task<PurgeResult> RunAsync(
        GrainCalls calls, PurgeRequest what, PurgeOptions? options, CancellationToken cancellationToken)
    {
        var (id, request) = (options?.RequestId ?? RequestIds.New(), what with { Reason = options?.Reason });
        if ((PurgeRules.ValidateRequestId(id) ?? PurgeRules.Validate(request)) is { } wrong) throw new ActorsException(wrong);

        // The same id with another target, or from another tenant, is another purge.
        // No tenant's id has a slash.
        var caller = Tenants.Current == Tenants.Nobody ? "/" : Tenants.Current;
        var name = $"{id}\0{ActorsJson.WriteRequest(what)}{caller}";
        var key = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 16);
        while (true)
        {
            var reply = await calls.InvokeAsync(CallAsync, repeatable: true, cancellationToken, Slice).ConfigureAwait(false);
            if (reply.Refusal is { } refusal) throw new ActorsException(refusal);
            if (reply.Result is { } result) return result;
        }

        Task<PurgeReply> CallAsync(CancellationToken attempt)
            => calls.Grain<IPurgeGrain>(PurgeRequest.Kind, key).PurgeAsync(request, attempt);
    }
}

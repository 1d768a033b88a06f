using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Actors.Entities.Queries;

namespace Actors.Entities;

/// <summary>
/// A query for entities by the members of their state. It is immutable. Begin with <see cref="EntityClient.Query{TEntity}"/>:
/// <code>
/// var page = await client.Entities.Query&lt;Order&gt;()
///     .Where(order => order.Customer == "ada")
///     .OrderByDescending(order => order.PlacedAt)
///     .ListAsync(limit: 20);
/// </code>
/// </summary>
/// <typeparam name="TState">The type of the state, as in <see cref="Entity{TState}"/>.</typeparam>
public sealed class EntityQuery<TState>
    where TState : class
{
    private const int PageMax = 1000;

    private readonly EntityClient _entities;
    private readonly QueryEntities _request;

    internal EntityQuery(EntityClient entities, QueryEntities request) => (_entities, _request) = (entities, request);

    /// <summary>
    /// Adds conditions, joined by &amp;&amp;: a member that is compared with a value by ==, !=, &lt;, &lt;=, &gt; or &gt;=,
    /// a test for null, or <c>values.Contains(member)</c>. The values are read now.
    /// </summary>
    /// <exception cref="ArgumentException">The expression has another form, or a list has more than 100 values.</exception>
    public EntityQuery<TState> Where(Expression<Func<TState, bool>> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var text = QueryExpressions.WriteCondition(condition);
        return new(_entities, _request with { Where = _request.Where is { } before ? $"{before} and {text}" : text });
    }

    /// <summary>Sorts by a member, nulls first. It replaces an earlier order.</summary>
    /// <remarks>
    /// Ties are sorted by the later members of the index, and then by id. Texts sort by their first 128 bytes of UTF-8, enums by their
    /// numbers, and times by their instants. A <see cref="DateTime"/> of unspecified kind counts as UTC.
    /// </remarks>
    /// <exception cref="ArgumentException">The expression is not a member.</exception>
    public EntityQuery<TState> OrderBy<TValue>(Expression<Func<TState, TValue>> member) => Sort(member, "asc");

    /// <summary>Sorts by a member in descending order, nulls last. It replaces an earlier order.</summary>
    /// <exception cref="ArgumentException">The expression is not a member.</exception>
    public EntityQuery<TState> OrderByDescending<TValue>(Expression<Func<TState, TValue>> member) => Sort(member, "desc");

    /// <summary>Returns one page.</summary>
    /// <param name="limit">The page size, 1 to 1,000.</param>
    /// <param name="cursor">The <see cref="QueryPage{T}.NextCursor"/> of the previous page, or null for the first one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ActorsException">The query is invalid, no index fits, or the index is being built.</exception>
    public async Task<QueryPage<EntityDescription<TState>>> ListAsync(
        int limit = 100, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await _entities.QueryAsync(_request with { Limit = limit, Cursor = cursor }, cancellationToken).ConfigureAwait(false);
        var (items, unreadable) = (new List<EntityDescription<TState>>(), page.Unreadable);
        foreach (var entity in page.Items)
        {
            try
            {
                items.Add(entity.As<TState>());
            }
            catch (JsonException)
            {
                // It was indexed before its type changed. The page names it, and the others can be used.
                unreadable = unreadable.Add(entity.Id);
            }
        }

        return new([.. items], page.NextCursor, unreadable);
    }

    /// <summary>Returns all entities that match, and reads them page by page.</summary>
    /// <exception cref="ActorsException">
    /// As for <see cref="ListAsync"/>. Or, after the last entity, <see cref="ActorsErrorCode.QueryIncomplete"/>: some entities cannot be
    /// read, so it is unknown whether they match.
    /// </exception>
    public async IAsyncEnumerable<EntityDescription<TState>> ListAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var unreadable = new SortedSet<string>(StringComparer.Ordinal);
        string? cursor = null;
        do
        {
            var page = await ListAsync(PageMax, cursor, cancellationToken).ConfigureAwait(false);
            foreach (var entity in page.Items) yield return entity;
            unreadable.UnionWith(page.Unreadable);
            cursor = page.NextCursor;
        }
        while (cursor is not null);

        if (unreadable.Count == 0) yield break;
        throw new ActorsException(new Refusal(
            ActorsErrorCode.QueryIncomplete,
            $"Entities of the type '{_request.Type}' may be missing from the result, because their states cannot be read: "
            + $"'{string.Join("', '", unreadable)}'. Deploy a build that reads them, or delete them."));
    }

    /// <summary>Counts the entities that match. The time grows with their number.</summary>
    /// <exception cref="ActorsException">The query is invalid, no index fits, or the index is being built.</exception>
    public Task<QueryCount> CountAsync(CancellationToken cancellationToken = default)
        => _entities.CountMatchesAsync(_request, cancellationToken);

    private EntityQuery<TState> Sort(LambdaExpression member, string direction)
    {
        ArgumentNullException.ThrowIfNull(member);
        return new(_entities, _request with { OrderBy = $"{QueryExpressions.WriteMember(member)} {direction}" });
    }
}

/// <summary>The entities of a type, to begin a query with. Through this interface, the compiler finds the type of their state.</summary>
public interface IEntitySet<out TEntity>
    where TEntity : class
{
    internal EntityQuery<TState> Begin<TState>()
        where TState : class;
}

internal sealed class EntitySet<TEntity>(EntityClient entities, string prefix) : IEntitySet<TEntity>
    where TEntity : class
{
    EntityQuery<TState> IEntitySet<TEntity>.Begin<TState>()
        => new(entities, new QueryEntities { Type = EntityHandle<TEntity>.TypeName, Prefix = prefix });
}

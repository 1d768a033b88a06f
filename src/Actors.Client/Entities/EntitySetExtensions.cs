using System.Linq.Expressions;
using Actors.Entities;

namespace Orleans;

/// <summary>Begins queries with the typed state of an entity class.</summary>
public static class EntitySetExtensions
{
    /// <inheritdoc cref="EntityQuery{TState}.Where"/>
    public static EntityQuery<TState> Where<TState>(this IEntitySet<Entity<TState>> entities, Expression<Func<TState, bool>> condition)
        where TState : class, new()
        => Begin(entities).Where(condition);

    /// <inheritdoc cref="EntityQuery{TState}.OrderBy"/>
    public static EntityQuery<TState> OrderBy<TState, TValue>(
        this IEntitySet<Entity<TState>> entities, Expression<Func<TState, TValue>> member)
        where TState : class, new()
        => Begin(entities).OrderBy(member);

    /// <inheritdoc cref="EntityQuery{TState}.OrderByDescending"/>
    public static EntityQuery<TState> OrderByDescending<TState, TValue>(
        this IEntitySet<Entity<TState>> entities, Expression<Func<TState, TValue>> member)
        where TState : class, new()
        => Begin(entities).OrderByDescending(member);

    private static EntityQuery<TState> Begin<TState>(IEntitySet<Entity<TState>> entities)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(entities);
        return entities.Begin<TState>();
    }
}

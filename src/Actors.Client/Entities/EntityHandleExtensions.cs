using Actors.Entities;

namespace Orleans;

/// <summary>Reads entities with their typed state.</summary>
public static class EntityHandleExtensions
{
    /// <summary>Returns the entity with its state, or null if it does not exist.</summary>
    /// <example>
    /// <code>
    /// EntityDescription&lt;StockState&gt;? apple = await client.Entities.Get&lt;Stock&gt;("apple").DescribeAsync();
    /// int available = apple?.State.Available ?? 0;
    /// </code>
    /// </example>
    /// <param name="entity">The entity.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="EntityRefusedException">The entity type is unknown.</exception>
    /// <exception cref="Actors.ActorsException">The call failed; see <see cref="Actors.ActorsException.Code"/>.</exception>
    /// <exception cref="System.Text.Json.JsonException">The stored state does not match <typeparamref name="TState"/>.</exception>
    public static async Task<EntityDescription<TState>?> DescribeAsync<TState>(
        this IEntityHandle<Entity<TState>> entity, CancellationToken cancellationToken = default)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(entity);
        return (await entity.DescribeAsync(cancellationToken).ConfigureAwait(false))?.As<TState>();
    }

    /// <summary>Returns the entity as current as the options require, or null if it does not exist.</summary>
    /// <example>
    /// <code>
    /// var apple = await client.Entities.Get&lt;Stock&gt;("apple").ReadAsync(new ReadOptions { MaxAge = TimeSpan.FromSeconds(5) });
    /// </code>
    /// </example>
    /// <param name="entity">The entity.</param>
    /// <param name="options">The version and the age that the caller accepts. Null for a linearizable read.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="EntityRefusedException">The request is invalid, or <see cref="Actors.ActorsErrorCode.VersionAhead"/>.</exception>
    /// <exception cref="Actors.ActorsException">No copy fits, and the call failed.</exception>
    /// <exception cref="System.Text.Json.JsonException">The stored state does not match <typeparamref name="TState"/>.</exception>
    public static async Task<EntityDescription<TState>?> ReadAsync<TState>(
        this IEntityHandle<Entity<TState>> entity, ReadOptions? options, CancellationToken cancellationToken = default)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(entity);
        return (await entity.ReadTextAsync(options, cancellationToken).ConfigureAwait(false))?.As<TState>();
    }

    /// <inheritdoc cref="EntityClient.ObserveAsync" path="/summary|/exception"/>
    /// <example>
    /// <code>
    /// await foreach (var apple in client.Entities.Get&lt;Stock&gt;("apple").ObserveAsync(cancellationToken))
    /// {
    ///     Console.WriteLine(apple?.State.Available ?? 0);
    /// }
    /// </code>
    /// </example>
    /// <param name="entity">The entity.</param>
    /// <param name="cancellationToken">Stops observing.</param>
    public static IAsyncEnumerable<EntityDescription<TState>?> ObserveAsync<TState>(
        this IEntityHandle<Entity<TState>> entity, CancellationToken cancellationToken = default)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(entity);
        var (entities, type, id) = entity.ObservedAddress;
        return entities.ObserveAsync(type, id, cancellationToken).Select(found => found?.As<TState>());
    }
}

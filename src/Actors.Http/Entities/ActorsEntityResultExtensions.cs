using Actors.Entities;
using Actors.Feed;

namespace Microsoft.AspNetCore.Http;

/// <summary>Shows an entity live at an application's own endpoint.</summary>
public static class ActorsEntityResultExtensions
{
    /// <summary>
    /// Returns server-sent events for a browser's <c>EventSource</c>: a message now, and one after each change of the entity. The stream
    /// ends when the host stops. It has the headers and heartbeats that proxies need, and counts towards <c>Actors:Http:WaitsMax</c>.
    /// </summary>
    /// <remarks>Your endpoint checks the caller only when the stream begins. A caller who loses access keeps an open stream.</remarks>
    /// <example>
    /// <code>
    /// app.MapGet("/wallets/{id}/cents", (string id, ActorsClient actors)
    ///     => actors.Entities.Get&lt;Wallet&gt;(id).ToServerSentEvents(wallet => wallet?.State.Cents ?? 0));
    /// </code>
    /// </example>
    /// <typeparam name="TState">The entity's state.</typeparam>
    /// <typeparam name="TValue">A string is sent as it is, and any other value as JSON, with the options of minimal APIs.</typeparam>
    /// <param name="entity">The entity. Your endpoint must check that the caller may see it.</param>
    /// <param name="selector">Returns what is sent. It gets null while the entity does not exist. Secrets are not hidden.</param>
    public static IResult ToServerSentEvents<TState, TValue>(
        this IEntityHandle<Entity<TState>> entity, Func<EntityDescription<TState>?, TValue> selector)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(entity);
        ArgumentNullException.ThrowIfNull(selector);
        var (entities, type, id) = entity.ObservedAddress;
        return new LiveResult<EntityDescription, TValue>(
            $"entity/{type}/{id}", seenVersion => entities.Observe(type, id, seenVersion), found => selector(found.As<TState>()))
        {
            SelectAbsent = () => selector(null),
        };
    }
}

using Actors.Feed;
using Actors.Sagas;

namespace Microsoft.AspNetCore.Http;

/// <summary>Shows a saga live at an application's own endpoint.</summary>
public static class ActorsSagaResultExtensions
{
    /// <summary>
    /// Returns server-sent events for a browser's <c>EventSource</c>: a message now, and one after each change of the saga. The stream
    /// waits for a saga that has not started, and ends with the saga or when the host stops. It has the headers and heartbeats that proxies
    /// need, and counts towards <c>Actors:Http:WaitsMax</c>.
    /// </summary>
    /// <example>
    /// <code>
    /// app.MapGet("/orders/{id}/status", (string id, ActorsClient actors)
    ///     => actors.Sagas.Get&lt;Fulfil&gt;(id).ToServerSentEvents(saga => $"{saga.Status}"));
    /// </code>
    /// </example>
    /// <typeparam name="TValue">A string is sent as it is, and any other value as JSON, with the options of minimal APIs.</typeparam>
    /// <param name="saga">The saga. Your endpoint must check that the caller may see it.</param>
    /// <param name="selector">Returns what is sent. Secrets in it are not hidden.</param>
    public static IResult ToServerSentEvents<TValue>(this SagaHandle saga, Func<SagaDescription, TValue> selector)
    {
        ArgumentNullException.ThrowIfNull(saga);
        ArgumentNullException.ThrowIfNull(selector);
        return new LiveResult<SagaDescription, TValue>($"saga/{saga.Definition}/{saga.Id}", saga.Observe, selector);
    }
}

using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Actors.Requests;

/// <summary>Limits the connections that stay open after a response, so that idle ones never take all places.</summary>
/// <param name="max">How many are kept. One that was kept once stays so, which lets the holder of a lease renew it in a flood.</param>
internal sealed class KeptConnections(int max) : IStartupFilter
{
    private int _count;

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application => next(application.Use(InvokeAsync));

    private Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // Other protocols have several requests at once on a connection, and its items are not thread-safe.
        if (HttpProtocol.IsHttp11(context.Request.Protocol) && !TryKeep(context.Features)) ConnectionGate.CloseAfterResponse(context);
        return next(context);
    }

    private bool TryKeep(IFeatureCollection connection)
    {
        // A test server has no connections.
        if (connection.Get<IConnectionItemsFeature>() is not { Items: var items }) return true;
        if (items.ContainsKey(this)) return true;
        if (Interlocked.Increment(ref _count) > max)
        {
            Release();
            return false;
        }

        items[this] = null;
        connection.Get<IConnectionLifetimeFeature>()?.ConnectionClosed.UnsafeRegister(_ => Release(), state: null);
        return true;
    }

    private void Release() => Interlocked.Decrement(ref _count);
}

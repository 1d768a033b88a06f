using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Actors.Requests;

/// <summary>Keeps idle connections from taking the last places, whatever their requests were for.</summary>
internal sealed class IdleConnections(ConnectionGate connections, RequestGate requests) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application => next(application.Use(InvokeAsync));

    private Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // Decided with the response, because other connections become idle meanwhile.
        if (connections.IsNearlyFull) context.Response.OnStarting(CloseIfMostAreIdleAsync, context);
        return next(context);
    }

    private Task CloseIfMostAreIdleAsync(object context)
    {
        var idle = connections.Count - requests.Count;
        if (idle > connections.Max / 8 * 7) ConnectionGate.CloseAfterResponse((HttpContext)context);
        return Task.CompletedTask;
    }
}

using System.Collections.Concurrent;
using Actors.Feed;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Actors.Requests;

/// <summary>Limits the connections that stay open, so that idle ones, streams and WebSockets never take all places.</summary>
/// <param name="max">How many are kept. One that was kept once stays so, which lets the holder of a lease renew it in a flood.</param>
/// <param name="gate">While it is crowded, no further connection may stay.</param>
internal sealed class KeptConnections(int max, ConnectionGate? gate = null) : IStartupFilter
{
    // HTTP/2 has several requests at once on a connection, and its items are not thread-safe.
    private readonly ConcurrentDictionary<string, bool> _multiplexed = new(StringComparer.Ordinal);
    private int _count;

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application => next(application.Use(InvokeAsync));

    /// <summary>Returns null if the request's connection may stay open for a stream.</summary>
    internal static Refusal? RefuseStream(HttpContext context)
    {
        if (context.Features.Get<Passing>() is null) return null;

        RequestInstruments.Shed(waits: true, "connections");
        return new Refusal(ActorsErrorCode.Overloaded, "There are too many open connections for another stream. Try again later.")
            .With("retryAfterSeconds", "1");
    }

    private static bool AsksForStream(HttpRequest request)
    {
        // HTTP/2 opens a WebSocket with this method.
        if (HttpMethods.IsConnect(request.Method)) return true;
        if (!HttpMethods.IsGet(request.Method)) return false;
        return request.Headers.Upgrade.ToString().Contains("websocket", StringComparison.OrdinalIgnoreCase)
            || request.Headers.Accept.ToString().Contains(EventSourceRetry.ContentType, StringComparison.OrdinalIgnoreCase);
    }

    private Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var isCrowded = gate is { IsCrowded: true };
        if (TryKeep(context, isCrowded)) return next(context);

        ConnectionGate.CloseAfterResponse(context);
        if (!isCrowded) return next(context);

        context.Features.Set(Passing.Instance);
        if (HttpProtocol.IsHttp2(context.Request.Protocol)) context.Connection.RequestClose();
        if (!AsksForStream(context.Request)) return next(context);

        EventSourceRetry.Allow(context);
        return Problems.WriteAsync(context, RefuseStream(context)!);
    }

    private bool TryKeep(HttpContext context, bool isCrowded)
    {
        var protocol = context.Request.Protocol;
        if (HttpProtocol.IsHttp11(protocol)) return TryKeepCounted(context.Features, isCrowded);
        if (HttpProtocol.IsHttp2(protocol)) return TryKeepMultiplexed(context, isCrowded);

        // HTTP/3 has no place in the gate.
        return !isCrowded || HttpProtocol.IsHttp3(protocol);
    }

    private bool TryKeepCounted(IFeatureCollection connection, bool isCrowded)
    {
        // A test server has no connections.
        if (connection.Get<IConnectionItemsFeature>() is not { Items: var items }) return true;
        if (items.ContainsKey(this)) return true;
        if (isCrowded) return false;
        if (Interlocked.Increment(ref _count) > max)
        {
            Release();
            return false;
        }

        items[this] = null;
        connection.Get<IConnectionLifetimeFeature>()?.ConnectionClosed.UnsafeRegister(_ => Release(), state: null);
        return true;
    }

    private bool TryKeepMultiplexed(HttpContext context, bool isCrowded)
    {
        if (context.Features.Get<IConnectionLifetimeFeature>() is not { } connection) return true;

        var id = context.Connection.Id;
        if (_multiplexed.ContainsKey(id)) return true;
        if (isCrowded) return false;
        if (_multiplexed.TryAdd(id, true)) connection.ConnectionClosed.UnsafeRegister(state => Forget(id), state: null);
        return true;
    }

    private void Forget(string id) => _multiplexed.TryRemove(id, out _);

    private void Release() => Interlocked.Decrement(ref _count);

    /// <summary>A feature of a request whose connection has one of the reserved places, and must soon give it back.</summary>
    private sealed class Passing
    {
        internal static Passing Instance { get; } = new();
    }
}

using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Benchmarks.Webhooks;

/// <summary>Accepts every event at once, and counts requests and connections.</summary>
internal sealed class WebhookReceiver : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, bool> _connections = [];
    private readonly WebApplication _app;
    private long _requests;

    internal WebhookReceiver()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(ReceiveAsync);
    }

    internal string Url => _app.Urls.First();

    internal long Requests => Interlocked.Read(ref _requests);

    internal int Connections => _connections.Count;

    /// <summary>Milliseconds from the time of each event at "/timed" until it arrived.</summary>
    internal ConcurrentQueue<double> Delays { get; } = [];

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    internal Task StartAsync(CancellationToken cancellationToken) => _app.StartAsync(cancellationToken);

    internal void ForgetConnections() => _connections.Clear();

    private async Task ReceiveAsync(HttpContext http)
    {
        Interlocked.Increment(ref _requests);
        _connections.TryAdd(http.Connection.Id, true);
        if (http.Request.Path != "/timed") return;

        var received = await http.Request.ReadFromJsonAsync<JsonElement>(http.RequestAborted);
        Delays.Enqueue((TimeProvider.System.GetUtcNow() - received.GetProperty("time").GetDateTimeOffset()).TotalMilliseconds);
    }
}

using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Outbound;

/// <summary>An HTTP server of somebody else, on a loopback address. It keeps what it receives.</summary>
internal sealed class Receiver : IAsyncDisposable
{
    private readonly WebApplication _app;

    private Receiver(WebApplication app) => _app = app;

    internal ConcurrentQueue<Received> Requests { get; } = [];

    /// <summary>Answers a request. By default with 204.</summary>
    internal Func<Received, HttpContext, Task> Answer { get; set; } = (_, http) => StatusAsync(http, StatusCodes.Status204NoContent);

    internal Uri Address => new(_app.Urls.First());

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    internal static Task StatusAsync(HttpContext http, int status)
    {
        http.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    internal static async Task<Receiver> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var receiver = new Receiver(app);
        app.Run(receiver.HandleAsync);
        await app.StartAsync();
        return receiver;
    }

    private async Task HandleAsync(HttpContext http)
    {
        using var reader = new StreamReader(http.Request.Body);
        var headers = http.Request.Headers.ToDictionary(header => header.Key, header => header.Value.ToString(), StringComparer.OrdinalIgnoreCase);
        var received = new Received(http.Request.Path, headers, await reader.ReadToEndAsync(http.RequestAborted));
        Requests.Enqueue(received);
        await Answer(received, http);
    }
}

internal sealed record Received(string Path, IReadOnlyDictionary<string, string> Headers, string Body);

using System.Collections.Concurrent;
using System.Text.Json;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Faults.Services;

/// <summary>
/// Participants and webhooks behind one address. Some requests are executed and never answered, and some are answered too late. A repeat
/// of a request that still runs gets 409, as from common idempotency middleware.
/// </summary>
internal sealed class UnreliableHost : IAsyncDisposable
{
    internal const int TimeoutSeconds = 2;
    private static readonly TimeSpan Late = TimeSpan.FromSeconds(TimeoutSeconds * 2);

    private readonly ConcurrentDictionary<string, Task<int>> _receipts = [];
    private WebApplication? _app;
    private int _requests;

    internal string Url { get; } = $"http://127.0.0.1:{LoopbackPorts.Next()}";

    internal ConcurrentQueue<(int Saga, string Action)> Effects { get; } = [];

    internal ConcurrentQueue<(string Key, long Value, int Edition)> Events { get; } = [];

    internal static bool Declines(int saga) => saga % 5 == 0;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    internal Task StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(Url);
        _app = builder.Build();
        _app.MapPost("/sagas/{saga}/{action}", ParticipateAsync);
        _app.MapPost("/hooks/{edition}", ReceiveAsync);
        _app.MapPost("/busy", (HttpResponse response) => AskToWait(response, 429, "600"));
        return _app.StartAsync();
    }

    /// <summary>Drops all connections, and refuses new ones for a while. What was begun is still executed.</summary>
    internal async Task CrashAsync()
    {
        await _app!.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
        await Task.Delay(Late, Cancel);
        await StartAsync();
    }

    private static void AskToWait(HttpResponse response, int status, string seconds)
    {
        response.StatusCode = status;
        response.Headers.RetryAfter = seconds;
    }

    private async Task ParticipateAsync(int saga, string action, HttpContext http)
    {
        var execution = new TaskCompletionSource<int>();
        var receipt = _receipts.GetOrAdd(http.Request.Headers["Idempotency-Key"].ToString(), execution.Task);
        if (receipt == execution.Task)
        {
            await MisbehaveAsync(http);
            var isDeclined = action == "pay" && Declines(saga);
            if (!isDeclined) Effects.Enqueue((saga, action));
            execution.SetResult(isDeclined ? 422 : 204);
        }

        if (receipt.IsCompleted) http.Response.StatusCode = await receipt;
        else AskToWait(http.Response, 409, "1");
    }

    private Task ReceiveAsync(int edition, JsonElement body, HttpContext http)
    {
        Events.Enqueue((body.Text("subject"), body.GetProperty("data").Number("value"), edition));
        return MisbehaveAsync(http);
    }

    private async Task MisbehaveAsync(HttpContext http)
    {
        var number = Interlocked.Increment(ref _requests);
        if (number % 7 == 0) http.Abort();
        if (number % 11 == 0) await Task.Delay(Late, CancellationToken.None);
    }
}

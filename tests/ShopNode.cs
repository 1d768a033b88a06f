using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors;

/// <summary>
/// What <c>silo/Program.cs</c> serves, without its metrics and dashboard, in this process. A new process would spend seconds on compiling
/// code that this one has compiled already.
/// </summary>
internal sealed class ShopNode : IAsyncDisposable
{
    private readonly TempFolder _data = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task<int> _running;
    private WebApplication? _application;

    private ShopNode(IReadOnlyDictionary<string, string> settings, Action<IServiceCollection>? addServices)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Actors:Http:Urls"] = $"http://127.0.0.1:{FreePorts.Next()}",
            ["Actors:Data"] = _data.Path,
            ["Actors:Silo:Port"] = $"{FreePorts.Next()}",
            ["Actors:Silo:GatewayPort"] = $"{FreePorts.Next()}",
            ["Actors:Client:CallTimeout"] = SuiteHosts.CallTimeout,
        });
        foreach (var (key, value) in settings) builder.Configuration[key.Replace("__", ":", StringComparison.Ordinal)] = value;
        Http.BaseAddress = new Uri(builder.Configuration["Actors:Http:Urls"]!);

        builder.AddActorsServer(actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly));
        builder.Services.AddSubscriber<SalesCounter>("count-sales", options => options.On<Order, OrderConfirmed>().FromOldest());
        builder.UseOrleans(silo => silo.AddActorsStreams("actors", options => options.On("entity/order").FromOldest()));
        addServices?.Invoke(builder.Services);
        _running = builder.RunActorsAsync(app =>
        {
            _application = app;
            app.Lifetime.ApplicationStarted.Register(_started.SetResult);
            app.MapGet("/orders/{id}/history", (string id, IGrainFactory grains) => grains.GetGrain<IOrderBoard>(id).ReadAsync())
                .RequireActorsRight("entities:read:order/{id}");
        });
    }

    internal HttpClient Http { get; } = new() { Timeout = TimeSpan.FromSeconds(90) };

    /// <summary>Starts a node, and waits until it is ready. Without settings, it has a new SQLite store.</summary>
    internal static async Task<ShopNode> StartAsync(
        IReadOnlyDictionary<string, string>? settings = null, Action<IServiceCollection>? addServices = null)
    {
        var node = new ShopNode(settings ?? new Dictionary<string, string>(), addServices);
        try
        {
            await Task.WhenAny(node._started.Task, node._running).WaitAsync(Eventually.DefaultTimeout);
            if (node._running.IsCompleted) Assert.Fail($"The node ended with {await node._running}. The cause is on the standard error.");

            await Eventually.HoldsAsync(node.IsReadyAsync, "the node is ready");
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        if (!_running.IsCompleted) _application?.Lifetime.StopApplication();
        await _running.WaitAsync(Eventually.DefaultTimeout);
        _data.Dispose();
    }

    private async Task<bool> IsReadyAsync()
    {
        using var response = await Http.GetAsync("/readyz", TestContext.Current.CancellationToken);
        return response.IsSuccessStatusCode;
    }
}

using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Manual.Tests.Entities;

/// <summary>A web application that keeps its state in memory. It runs the registrations that the manual shows for Program.cs.</summary>
internal sealed class ExampleServer(WebApplication app) : IAsyncDisposable
{
    internal ActorsClient Client => app.Services.GetRequiredService<ActorsClient>();

    internal IServiceProvider Services => app.Services;

    internal Uri Address => new(app.Urls.First());

    internal static async Task<ExampleServer> StartAsync(Action<WebApplicationBuilder> register, Action<WebApplication>? map = null)
    {
        var builder = WebApplication.CreateBuilder(["--Actors:Http:Urls=http://127.0.0.1:0", "--Actors:Storage:Provider=Memory"]);
        builder.Logging.ClearProviders();
        register(builder);
        var app = builder.Build();
        map?.Invoke(app);
        await app.StartAsync();
        return new ExampleServer(app);
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }
}

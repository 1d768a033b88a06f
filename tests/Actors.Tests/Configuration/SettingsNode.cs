using System.Text.Json;
using Actors.Entities.Documents;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Configuration;

/// <summary>A node in this process, to which applications connect with an Orleans client.</summary>
public sealed class SettingsNode : IAsyncLifetime
{
    private readonly WebApplication _node;

    public SettingsNode()
    {
        var builder = SettingsApplication.NewBuilder("--Actors:Storage:Provider=Memory", $"--Actors:Silo:GatewayPort={Port}");
        _node = builder.AddActorsServer().Build();
    }

    public int Port { get; } = FreePorts.Next();

    public ActorsClient Client => _node.Services.GetRequiredService<ActorsClient>();

    public IClusterClient Orleans => _node.Services.GetRequiredService<IClusterClient>();

    public Task PutAsync(string document, string json, double? ttlSeconds = null)
        => Client.Entities.Get<Document>(document).ExecuteAsync(new Document.Put(JsonElement.Parse(json), TtlSeconds: ttlSeconds));

    public async ValueTask InitializeAsync() => await _node.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _node.StopAsync();
        await _node.DisposeAsync();
    }
}

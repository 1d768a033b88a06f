using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Security;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>A node that knows its callers, and a service for its sagas. JSON has ' for ", and SERVICE for the service's address.</summary>
public sealed class GuardedSagaNode : IAsyncLifetime
{
    private readonly string _ownerFile = Path.GetTempFileName();

    internal ActorsTestHost Host { get; private set; } = null!;

    internal Receiver Service { get; private set; } = null!;

    public ValueTask InitializeAsync() => InitializeAsync(_ => { }, _ => { });

    internal async ValueTask InitializeAsync(Action<ActorsBuilder> configure, Action<ISiloBuilder> configureSilo)
    {
        await File.WriteAllTextAsync(_ownerFile, GuardedNode.Owner);
        Service = await Receiver.StartAsync();
        Host = await ActorsTestHost.StartAsync(actors => configure(actors.AddEntity<Vault>()), silo =>
        {
            silo.Configuration["Actors:Security:OwnerTokenFile"] = _ownerFile;
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            configureSilo(silo);
        });
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        await Service.DisposeAsync();
        File.Delete(_ownerFile);
    }

    /// <summary>Sends a request such as "GET sagas", by default as the owner.</summary>
    internal Task<(int Status, JsonNode? Body)> SendAsync(string request, string? body = null, string? token = null, string? key = null)
    {
        var parts = request.Split(' ');
        var json = body?.Replace('\'', '"').Replace("SERVICE", $"http://{Service.Address.Authority}", StringComparison.Ordinal);
        List<(string, string)> headers = [("Authorization", $"Bearer {token ?? GuardedNode.Owner}")];
        if (key is not null) headers.Add(("Idempotency-Key", key));
        return HttpNode.SendAsync(Host, HttpMethod.Parse(parts[0]), $"/v1/{parts[1]}", json, [.. headers]);
    }

    /// <summary>Sends a request that must succeed.</summary>
    internal async Task<JsonNode> OkAsync(string request, string? body = null, string? token = null, string? key = null)
    {
        var (status, reply) = await SendAsync(request, body, token, key);
        Assert.True(status < 300, $"{request}: {status} {reply}");
        return reply!;
    }

    internal async Task<string> TokenAsync(string name, params string[] can)
        => (string)(await OkAsync("POST tokens", JsonSerializer.Serialize(new { name, can })))["token"]!;

    /// <summary>Defines a saga, and starts it with the id 1.</summary>
    internal async Task StartAsync(string definition, string steps, string? token = null)
    {
        await OkAsync($"PUT saga-definitions/{definition}/versions/1", $"{{'input':{{'to':'string'}},'steps':[{steps}]}}");
        await OkAsync($"PUT sagas/{definition}/1", "{'input':{'to':'Elm Street'}}", token);
    }

    internal Task ReachesAsync(string definition, string status, string? step = null) => Eventually.HoldsAsync(async () =>
    {
        var saga = await OkAsync($"GET sagas/{definition}/1");
        return (string?)saga["status"] == status && (string?)saga["step"] == step;
    });

    /// <summary>A header of all requests that a saga has sent to a path.</summary>
    internal string[] Sent(string definition, string path, string header = "Idempotency-Key") =>
    [
        .. Service.Requests
            .Where(request => request.Path == path && request.Headers["Actors-Saga"] == $"{definition}/1")
            .Select(request => request.Headers[header]),
    ];
}

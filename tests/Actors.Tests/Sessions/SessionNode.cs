using System.Text.Json.Nodes;
using Actors.Records;
using Actors.Sessions;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Sessions;

/// <summary>One node for all tests of sessions through the doors; each test opens sessions of its own.</summary>
[CollectionDefinition(nameof(SessionNode))]
public sealed class SessionNode : ICollectionFixture<SessionNode>, IAsyncLifetime
{
    private ActorsTestHost? _host;

    internal ActorsTestHost Host => _host!;

    internal FaultyDatabase Database { get; } = new(new MemoryDatabase(TimeProvider.System), TimeProvider.System);

    public async ValueTask InitializeAsync() => _host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(
        actors => actors.UseDatabase(Database),
        silo => silo.Configuration["Actors:Sessions:LeasesMax"] = "2"));

    public async ValueTask DisposeAsync()
    {
        await _host!.DisposeAsync();
        await Database.DisposeAsync();
    }

    internal ISessionGrain Grain(string id) => Host.Grains.GetGrain<ISessionGrain>(GrainIds.Of(GrainTypes.Session, id));

    /// <summary>Sends a request; the answer's body is null if it has none.</summary>
    internal Task<(int Status, JsonNode? Body)> SendAsync(string method, string path, object? body = null, params (string Name, string Value)[] headers)
        => Host.Http.RequestJsonAsync(new HttpMethod(method), path, body, [.. headers]);

    internal async Task<string> OpenAsync(double ttlSeconds = 60)
    {
        var (status, body) = await SendAsync("POST", "/v1/sessions", new { owner = "me", ttlSeconds });
        Assert.True(status == 201, body?.ToJsonString());
        return (string)body!["sessionId"]!;
    }
}

using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Requests;
using Json.Schema;

namespace Actors.Tests.OpenApi;

/// <summary>A node that knows its callers, and whose silo can list its sagas in other ways.</summary>
public sealed class DescribedNode : IAsyncLifetime
{
    internal static readonly string Owner = new('7', 64);

    private readonly string _file = Path.GetTempFileName();

    internal ActorsTestHost Host { get; private set; } = null!;

    /// <summary>The document as the owner has read it first.</summary>
    internal Task<JsonNode> First => field ??= ReadAsync();

    /// <summary>Stands between the silo and its list of definitions; null for no change.</summary>
    internal Func<IIncomingGrainCallContext, Task>? OnList { get; set; }

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_file, Owner);
        Host = await ActorsTestHost.StartAsync(Depot.AddWithShop, silo =>
        {
            silo.Configuration["Actors:Security:OwnerTokenFile"] = _file;
            silo.AddIncomingGrainCallFilter(call
                => call.MethodName == nameof(ISagaIndexGrain.ListDefinitionsAsync) && OnList is { } list ? list(call) : call.Invoke());
        });
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        File.Delete(_file);
    }

    /// <summary>Whether a value fits the schema of a request's or a response's body.</summary>
    internal static bool Fits(JsonNode document, JsonNode? body, string json)
    {
        // The schemas of other types would take longer to compile than the test to run.
        var own = document["components"]!["schemas"]!.AsObject().Where(one => one.Key.Split('_')[0] is "Depot" or "Deliver" or "Count");
        var whole = new JsonObject
        {
            ["allOf"] = new JsonArray(body!["content"]!["application/json"]!["schema"]!.DeepClone()),
            ["$defs"] = new JsonObject(own.Select(schema => KeyValuePair.Create(schema.Key, schema.Value?.DeepClone()))),
        };
        var text = whole.ToJsonString().Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal);
        return JsonSchema.FromText(text).Evaluate(JsonNode.Parse(json)).IsValid;
    }

    internal Task<JsonNode> ReadAsync() => ReadAsync(Owner);

    internal async Task<JsonNode> ReadAsync(string? token)
    {
        (string, string)[] headers = token is null ? [] : [("Authorization", $"Bearer {token}")];
        var (status, document) = await HttpNode.SendAsync(Host, HttpMethod.Get, "/openapi/v1.json", json: null, headers);
        Assert.Equal(200, status);
        return document!;
    }

    internal Task<(int Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, string? json = null)
        => HttpNode.SendAsync(Host, method, path, json, ("Authorization", $"Bearer {Owner}"));
}

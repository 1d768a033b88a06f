using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Cluster.Tests.Browser;
using Actors.Entities;
using Actors.Testing;
using Shop;

namespace Actors.Cluster.Tests.Cli;

/// <summary>One node with the shop for a class of tests of the <c>actors</c> command.</summary>
public sealed class CliServer : IAsyncLifetime
{
    private ActorsTestHost? _host;

    internal HttpClient Http => _host!.Http;

    internal Uri Url => Http.BaseAddress!;

    internal async Task<JsonNode> GetAsync(string path)
        => (await Http.GetFromJsonAsync<JsonNode>(path, TestContext.Current.CancellationToken))!;

    /// <summary>Waits for a lock as another owner, and returns when it was acquired.</summary>
    internal async Task<DateTimeOffset> AcquireAsync(string name)
    {
        using var response = await Http.RequestAsync(
            HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "next", ttlSeconds = 3600 }, TestHttp.Wait(60));
        response.EnsureSuccessStatusCode();
        return (await GetAsync($"/v1/locks/{name}"))["holders"]![0]!["acquiredAt"]!.GetValue<DateTimeOffset>();
    }

    internal async Task PutAsync(string path, string json)
    {
        using var body = new StringContent(json, new MediaTypeHeaderValue("application/json"));
        using var response = await Http.PutAsync(path, body, TestContext.Current.CancellationToken);
        response.EnsureSuccessStatusCode();
    }

    internal async Task<string> StateAsync(string name) => (await GetAsync($"/v1/locks/{name}"))["state"]!.ToString();

    public async ValueTask InitializeAsync()
        => _host = await ActorsTestHost.StartAsync(actors => actors
            .AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly).AddEntity<Parcel>().AddEntity<Carrier>().AddEntity<MailServer>().AddSaga<ShipParcel>());

    public async ValueTask DisposeAsync()
    {
        if (_host is not null) await _host.DisposeAsync();
    }
}

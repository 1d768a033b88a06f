using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Requests;

/// <summary>A node that is told to stop serves on for a while, sends callers elsewhere, and keeps nobody waiting.</summary>
public sealed class DrainTests
{
    [Fact]
    [SecondTier]
    public async Task A_node_that_stops_is_not_ready_serves_on_and_lets_go_of_those_who_wait()
    {
        var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration["Actors:Http:DrainSeconds"] = "3");
        using var http = new HttpClient { BaseAddress = host.Http.BaseAddress, Timeout = TimeSpan.FromSeconds(90) };
        var held = await http.PostAsJsonAsync("/v1/locks/held/leases", new { owner = "first", ttlSeconds = 60 }, Cancel);
        Assert.Equal(HttpStatusCode.Created, held.StatusCode);
        var poll = AcquireAsync(http, wait: 60);
        using var stream = await http.GetAsync("/v1/events", HttpCompletionOption.ResponseHeadersRead, Cancel);
        var events = stream.Content.ReadAsStringAsync(Cancel);
        await Eventually.HoldsAsync(async () => await WaitingAsync(http) > 0);

        var stopping = host.DisposeAsync().AsTask();
        var ready = await Eventually.ReadAsync(() => http.GetAsync("/readyz", Cancel), answer => answer.StatusCode != HttpStatusCode.OK);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/livez", Cancel)).StatusCode);
        using (var served = await http.PostAsJsonAsync("/v1/entities/counter/c/commands/add", new { amount = 1 }, Cancel))
        {
            Assert.Equal((HttpStatusCode.OK, true), (served.StatusCode, served.Headers.ConnectionClose == true));
        }

        Assert.False(poll.IsCompleted || events.IsCompleted, "those who wait are let go only when the node closes");
        using var answer = await poll;
        Assert.Equal((HttpStatusCode.GatewayTimeout, TimeSpan.Zero), (answer.StatusCode, answer.Headers.RetryAfter?.Delta));
        var problem = await answer.Content.ReadFromJsonAsync<JsonElement>(Cancel);
        Assert.Equal(("unavailable", true), (problem.GetProperty("code").GetString(), problem.GetProperty("retryable").GetBoolean()));
        Assert.Contains("entity/counter", await events, StringComparison.Ordinal);
        await stopping;
    }

    private static Task<HttpResponseMessage> AcquireAsync(HttpClient http, int wait)
        => http.RequestAsync(HttpMethod.Post, "/v1/locks/held/leases", new { owner = "second" }, ("Prefer", $"wait={wait}"));

    private static async Task<int> WaitingAsync(HttpClient http)
        => (await http.GetFromJsonAsync<JsonElement>("/v1/locks/held", Cancel)).GetProperty("waiting").GetInt32();
}

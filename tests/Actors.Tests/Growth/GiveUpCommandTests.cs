using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Growth;

/// <summary>An operator gives up a drained database that had kept the locks.</summary>
[SecondTier]
public sealed class GiveUpCommandTests(SharedPostgres postgres)
{
    [Fact]
    public async Task The_command_names_the_loss_and_after_its_confirmation_locks_subscriptions_and_purges_go_on()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.Silo.WriteAsync("before", "written");
        await store.ReplaceFirstAsync(LockMoves.None);
        await using var host = await ActorsTestHost.StartAsync(actors => Array.ForEach(store.Addresses, one => actors.UsePostgres(one)));
        await SendAsync(HttpMethod.Put, "subscriptions/behind", """{"events":{"kind":"entity/document"},"from":"","to":{"pull":{}}}""");
        await SendAsync(HttpMethod.Post, "subscriptions/behind/actions/pause", "{}");
        await SendAsync(HttpMethod.Post, "subscriptions/behind/actions/seek", """{"to":""}""");
        await SendAsync(HttpMethod.Put, "subscriptions/current", """{"events":{"kind":"entity/document"},"to":{"pull":{}}}""");
        await SendAsync(HttpMethod.Put, "entities/document/kept", "{}");
        var before = await SendAsync(HttpMethod.Post, "locks/report/leases", """{"owner":"one","ttlSeconds":600}""");
        var lost = store.Ids[0];
        var body = JsonNode.Parse($$"""{"databases":["{{lost}}"],"confirm":true}""");
        using var early = await host.Http.PostAsJsonAsync("/v1/store/actions/give-up", body, Cancel);
        Assert.Equal(HttpStatusCode.Conflict, early.StatusCode);
        Assert.Contains("still answers", await early.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        await store.LoseAsync(0);
        using var script = new Script();

        var output = await script.RunAsync(host.Http.BaseAddress!, $"""
            actors doctor
            actors store give-up {lost}; echo exit $?
            actors store give-up {lost} --yes; echo exit $?
            """);

        var loss = $"events in {lost}.*without them: behind\\..*No entity.*locks of the slots 0-1023.*recovered";
        Assert.Matches($"(?s)store give-up {lost}.*{loss}.*Nothing was changed.*exit 2.*{loss}.*does not use.*exit 0", output);
        var status = (await host.Http.GetFromJsonAsync<JsonNode>("/v1/store", Cancel))!;
        Assert.Equal(["removed 0", "member 1024"], status["databases"]!.AsArray().Select(one => $"{one!["role"]} {one["lockSlotCount"]}"));

        // Only the lost database had recorded the length of the first lease.
        await Eventually.ReadAsync(
            () => host.Http.GetFromJsonAsync<JsonNode>("/v1/store", Cancel), found => found!["holdSeconds"]!.GetValue<long>() > 500);
        await host.AdvanceAsync(TimeSpan.FromSeconds(640));
        var after = await SendAsync(HttpMethod.Post, "locks/report/leases", """{"owner":"two","ttlSeconds":600}""");
        Assert.True(after["fencingToken"]!.GetValue<long>() > before["fencingToken"]!.GetValue<long>());
        await SendAsync(HttpMethod.Post, "subscriptions/behind/actions/resume", "{}");
        var pulled = await Eventually.ReadAsync(
            () => SendAsync(HttpMethod.Post, "subscriptions/behind/pull", "{}"), page => page["events"]!.AsArray().Count > 0);
        Assert.Equal("kept", $"{pulled["events"]![0]!["key"]}");
        await SendAsync(HttpMethod.Post, "entities/document/kept/purge", """{"reason":"test"}""");

        async Task<JsonNode> SendAsync(HttpMethod method, string path, string json)
        {
            using var response = await host.Http.RequestAsync(method, $"/v1/{path}", json);
            var text = await response.Content.ReadAsStringAsync(Cancel);
            Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
            return JsonNode.Parse(text)!;
        }
    }
}

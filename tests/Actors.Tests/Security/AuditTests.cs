using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Feed;
using Actors.Security;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Security;

public sealed class AuditTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task An_event_says_who_caused_it()
    {
        var alice = await node.TokenAsync("alice", "entities:write:*", "sagas:write:place-order/*");
        await node.SendAsync(alice, HttpMethod.Put, "/v1/entities/document/pear", "{}");
        await node.SendAsync(alice, HttpMethod.Post, "/v1/entities/stock/pear/commands/restock", """{"quantity":5}""");
        await node.SendAsync(alice, HttpMethod.Put, "/v1/sagas/place-order/o-5", """{"input":{"orderId":"o-5","sku":"pear","quantity":1,"total":1,"card":"4242424242424242"}}""");
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Get, "/v1/sagas/place-order/o-5/result", null, ("Prefer", "wait=20"));
        Assert.Equal([("put", "alice")], await EventsAsync("entity/document", "pear"));
        Assert.Equal([("order-opened", "saga/place-order/o-5"), ("order-confirmed", "saga/place-order/o-5")], await EventsAsync("entity/order", "o-5"));
        Assert.Equal([("saga-started", "alice"), ("saga-completed", null)], await EventsAsync("saga", "o-5"));
    }

    /// <summary>The timer belongs to an activation that a request has started.</summary>
    [Fact]
    public async Task Nobody_causes_what_time_does()
    {
        var (alice, bob) = (await node.TokenAsync("alice", "roles:write:*"), await node.TokenAsync("bob", "roles:write:*"));
        await node.SendAsync(alice, HttpMethod.Put, "/v1/roles/boss/candidates/a", """{"ttlSeconds":60}""");
        await node.SendAsync(bob, HttpMethod.Put, "/v1/roles/boss/candidates/b", """{"ttlSeconds":600}""");
        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(70));
        await Eventually.HoldsAsync(async () => (await EventsAsync("role", "boss")).Count >= 3);
        Assert.Equal([("leader-elected", "alice"), ("leader-expired", null), ("leader-elected", null)], await EventsAsync("role", "boss"));
    }

    [Fact]
    public async Task The_type_audit_selects_what_operators_do_and_nothing_else()
    {
        string[] rights = ["*:operate:*", "*:write:*"];
        var (_, created) = await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/tokens", JsonSerializer.Serialize(new { name = "olga", can = rights }));
        var olga = (string)created!["token"]!;
        var before = (await ReadAsync(null)).Next;
        const string locks = "/v1/locks/audited";
        await DoAsync(HttpMethod.Put, $"{locks}/permits", """{"permits":2}""");
        var lease = await DoAsync(HttpMethod.Post, $"{locks}/leases", """{"owner":"a","ttlSeconds":60}""");
        await DoAsync(HttpMethod.Post, $"{locks}/revocations", $$"""{"fencingToken":{{lease["fencingToken"]}},"reason":"R1","graceSeconds":30}""");
        await DoAsync(HttpMethod.Delete, $"{locks}/holder", """{"reason":"R2"}""", ("If-Match", $"\"{lease["fencingToken"]}\""));
        const string role = "/v1/roles/audited";
        var term = (await DoAsync(HttpMethod.Put, $"{role}/candidates/a", """{"ttlSeconds":60}"""))["term"];
        await DoAsync(HttpMethod.Put, $"{role}/policy", """{"seats":2}""");
        await DoAsync(HttpMethod.Post, $"{role}/handovers", """{"reason":"R3"}""", ("If-Match", $"\"{term}\""));
        await DoAsync(HttpMethod.Delete, $"{role}/leader", """{"reason":"R4"}""", ("If-Match", $"\"{term}\""));
        const string subscription = "/v1/subscriptions/audited";
        await DoAsync(HttpMethod.Put, subscription, """{"events":{"kind":"lock"},"to":{"pull":{}}}""");
        await DoAsync(HttpMethod.Put, subscription, """{"events":{"kind":"role"},"to":{"pull":{}}}""");
        await DoAsync(HttpMethod.Post, $"{subscription}/actions/pause", """{"reason":"R5"}""");
        await DoAsync(HttpMethod.Post, $"{subscription}/actions/resume");
        await DoAsync(HttpMethod.Post, $"{subscription}/actions/seek", """{"to":""}""");
        await DoAsync(HttpMethod.Post, $"{subscription}/actions/retry");
        await DoAsync(HttpMethod.Delete, subscription);
        await DoAsync(HttpMethod.Delete, $"/v1/tokens/{(await DoAsync(HttpMethod.Post, "/v1/tokens", """{"name":"x","can":["locks:see:*"]}"""))["id"]}");
        Assert.Equal(
            [
                "lock-permits-set", "lock-revoke-requested R1", "lock-broken R2", "leader-policy-set", "leader-handover-requested R3", "leader-broken R4",
                "subscription-created", "subscription-changed", "subscription-paused R5", "subscription-resumed", "subscription-moved", "event-retried", "subscription-deleted",
                "token-created", "token-revoked",
            ],
            (await ReadAsync(before)).Events.Where(one => one.By == "olga").Select(one => $"{one.Type} {(string?)JsonNode.Parse(one.Data)!["reason"]}".TrimEnd()));

        async Task<JsonNode> DoAsync(HttpMethod method, string path, string? json = null, params (string Name, string Value)[] headers)
        {
            var (status, body) = await node.SendAsync(olga, method, path, json, headers);
            Assert.True(status < 300, $"{method} {path}: {status} {body}");
            return body ?? "";
        }

        Task<FeedBatch> ReadAsync(string? after) => node.Host.Client.Events.ReadAsync(
            new ReadFeed { After = after, Types = [AuditEvents.All], Limit = 1000 }, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Refusals_are_counted_and_logged_as_a_few_single_lines()
    {
        using var counter = new MetricCollector<long>(null, "Actors.Http", "actors.requests.refused");
        using var log = new FakeLoggerProvider();
        node.Host.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        var token = await node.TokenAsync("curious", "locks:see:mine");
        for (var i = 0; i < 70; i++) await node.SendAsync(token, HttpMethod.Get, "/v1/locks/theirs%0D%0AAll%20is%20well");
        await node.SendAsync(null, HttpMethod.Get, "/v1/locks");
        var lines = log.Collector.GetSnapshot().Where(line => line.Category == typeof(CallerRefusals).FullName).Select(line => line.Message).ToList();
        Assert.InRange(lines.Count(line => line.Contains("curious", StringComparison.Ordinal)), 1, 60);
        Assert.Contains(lines, line => line.Contains("GET /v1/locks by", StringComparison.Ordinal));
        Assert.All(lines, line => Assert.DoesNotContain('\n', line));
        Assert.True(counter.GetMeasurementSnapshot().Count(one => (string?)one.Tags["reason"] == "not-allowed") >= 70);
    }

    private async Task<List<(string Type, string? By)>> EventsAsync(string kind, string key)
    {
        var read = await node.Host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = kind, Prefix = key, Limit = 1000 }, TestContext.Current.CancellationToken);
        return [.. read.Events.Select(one => (one.Type, one.By))];
    }
}

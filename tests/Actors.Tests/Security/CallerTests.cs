using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Security;
using Actors.Testing;
using Actors.Tests.Observing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;
using Shop;

namespace Actors.Tests.Security;

/// <summary>A node that knows its callers.</summary>
public sealed class GuardedNode : IAsyncLifetime
{
    private readonly string _file = Path.GetTempFileName();
    private ActorsTestHost? _host;

    internal static string Owner { get; } = new('7', 64);

    internal ActorsTestHost Host => _host!;

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_file, $"{Owner}\n");
        _host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly), silo => silo.Configuration["Actors:Security:OwnerTokenFile"] = _file);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        File.Delete(_file);
    }

    internal Task<(int Status, JsonNode? Body)> SendAsync(string? token, HttpMethod method, string path, string? json = null, params (string Name, string Value)[] headers)
        => HttpNode.SendAsync(Host, method, path, json, token is null ? headers : [.. headers, ("Authorization", $"Bearer {token}")]);

    internal async Task<string> TokenAsync(string name, params string[] can)
    {
        var (status, body) = await SendAsync(Owner, HttpMethod.Post, "/v1/tokens", JsonSerializer.Serialize(new { name, can }));
        Assert.True(status == 201, $"{body}");
        return (string)body!["token"]!;
    }
}

public sealed class CallerTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    /// <summary>Operations that everyone with a token may use.</summary>
    private static readonly string[] Free = ["DescribeCaller", "SignIn", "SignOut"];

    [Fact]
    [SagaScenario(82)]
    public async Task Every_operation_is_refused_to_strangers_and_to_callers_with_other_rights_and_open_to_the_owner()
    {
        var none = await node.TokenAsync("elsewhere", "locks:write:elsewhere");
        var document = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Repository.Root, "src/Actors.Http/openapi.json"), TestContext.Current.CancellationToken))!;
        var tried = 0;
        foreach (var (path, operations) in document["paths"]!.AsObject())
        {
            foreach (var (method, operation) in operations!.AsObject().Where(one => one.Value is JsonObject { } body && body.ContainsKey("operationId")))
            {
                var id = (string)operation!["operationId"]!;
                var address = path.Replace("{", "", StringComparison.Ordinal).Replace("}", "", StringComparison.Ordinal);
                Assert.True(await StatusAsync(null, method, address) == 401, $"{id} without a token");
                Assert.True(await StatusAsync($"act_{new string('0', 16)}_{new string('0', 64)}", method, address) == 401, $"{id} with a forged token");
                Assert.True(await StatusAsync(none, method, address) == 403 != Free.Contains(id), $"{id} with other rights");
                Assert.True(await StatusAsync(GuardedNode.Owner, method, address) is not (401 or 403), $"{id} by the owner");
                tried++;
            }
        }

        Assert.True(tried > 60, $"only {tried} operations were found");
    }

    /// <summary>Some responses never end.</summary>
    private async Task<int> StatusAsync(string? token, string method, string address)
    {
        using var response = await node.Host.Http.RequestStreamAsync(HttpMethod.Parse(method), address, TestHttp.Bearer(token));
        return (int)response.StatusCode;
    }

    [Fact]
    public async Task A_token_opens_what_its_rights_name()
    {
        var token = await node.TokenAsync("orders", "locks:write:orders.*", "entities:read:stock/*");
        Assert.Equal(201, (await node.SendAsync(token, HttpMethod.Post, "/v1/locks/orders.7/leases", """{"owner":"a","ttlSeconds":5}""")).Status);
        Assert.Equal(200, (await node.SendAsync(token, HttpMethod.Get, "/v1/locks?prefix=orders.")).Status);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Get, "/v1/locks")).Status);
        Assert.Equal(200, (await node.SendAsync(token, HttpMethod.Get, "/v1/entities/stock")).Status);
        Assert.Equal(200, await StatusAsync(token, "GET", "/v1/entities/stock/apple/observe"));
        Assert.Equal(403, await StatusAsync(token, "GET", "/v1/entities/counter/apple/observe"));
        var (status, problem) = await node.SendAsync(token, HttpMethod.Post, "/v1/entities/stock/apple/commands/restock", """{"quantity":1}""");
        Assert.Equal((403, "not-allowed"), (status, (string?)problem!["code"]));
        Assert.Contains("'entities:write:stock/apple'", (string)problem["detail"]!, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/locks/orders-secret")]
    [InlineData("/v1/locks/ORDERS.7")]
    [InlineData("/v1/locks/orders%2Dsecret")]
    [InlineData("/v1/locks/orders.7/../secret")]
    [InlineData("/v1/locks/orders.7%2F..%2Fsecret")]
    [InlineData("/v1/locks?prefix=orders")]
    [InlineData("/v1/locks?prefix=secret&prefix=orders.")]
    [InlineData("/v1/locks?prefix=orders.&prefix=secret")]
    public async Task API1_another_spelling_opens_no_other_name(string path)
        => Assert.Matches(" 40[03] ", await SendRawAsync(path, $"Authorization: Bearer {await node.TokenAsync("orders", "locks:see:orders.*")}"));

    [Fact]
    public async Task RFC_6750_only_one_token_in_one_header_counts()
    {
        var header = $"Authorization: Bearer {GuardedNode.Owner}";
        Assert.Matches(" 200 ", await SendRawAsync("/v1/locks", header));
        Assert.Matches(" 401 ", await SendRawAsync("/v1/locks", $"{header}\r\n{header}"));
        Assert.Matches(" 401 ", await SendRawAsync("/v1/locks", $"{header} {GuardedNode.Owner}"));
        Assert.Matches(" 401 ", await SendRawAsync("/v1/locks", header + new string('7', 9000)));
        Assert.Matches(" 401 ", await SendRawAsync($"/v1/locks?access_token={GuardedNode.Owner}", "Accept: */*"));
    }

    [Fact]
    public void API9_no_right_covers_an_operation_that_is_not_in_the_table() => Assert.Null(Need.Of("Unlisted", new DefaultHttpContext().Request));

    /// <summary>Sends what an HTTP client would correct, and returns the status line.</summary>
    private async Task<string?> SendRawAsync(string path, string headers)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", node.Host.Http.BaseAddress!.Port, cancel);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: localhost\r\n{headers}\r\n\r\n"), cancel);
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadLineAsync(cancel);
    }

    [Fact]
    public async Task Nobody_grants_more_than_they_have_or_creates_tokens_as_entities()
    {
        var token = await node.TokenAsync("team", "cluster:operate:*", "locks:write:team.*", "entities:write:*");
        Assert.Equal(201, (await node.SendAsync(token, HttpMethod.Post, "/v1/tokens", """{"name":"x","can":["locks:read:team.a"]}""")).Status);
        foreach (var more in new[] { "locks:write:*", "locks:operate:team.a", "*:see:*" })
        {
            Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Post, "/v1/tokens", JsonSerializer.Serialize(new { name = "x", can = new[] { more } }))).Status);
        }

        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Post, "/v1/tokens", """{"name":"owner","can":["locks:read:team.a"]}""")).Status);
        Assert.Equal(404, (await node.SendAsync(token, HttpMethod.Post, "/v1/entities/access-token/x/commands/create", "{}")).Status);
        Assert.Equal(404, (await node.SendAsync(token, HttpMethod.Get, "/v1/entities/access-token")).Status);
    }

    [Fact]
    public async Task A_revoked_token_is_refused()
    {
        var (_, created) = await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/tokens", """{"name":"short","can":["locks:see:*"],"days":1}""");
        var token = (string)created!["token"]!;
        Assert.Equal(200, (await node.SendAsync(token, HttpMethod.Get, "/v1/locks")).Status);
        Assert.Equal(204, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Delete, $"/v1/tokens/{created["id"]}")).Status);
        Assert.Equal(401, (await node.SendAsync(token, HttpMethod.Get, "/v1/locks")).Status);
        Assert.DoesNotContain((string)created["id"]!, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Get, "/v1/tokens")).Body!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_ends_after_its_token_was_revoked()
    {
        const string counter = "/v1/entities/counter/watched";
        var (_, created) = await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/tokens", """{"name":"reader","can":["*:read:*"]}""");
        using var events = await node.Host.Http.OpenAsync("/v1/events", token: $"{created!["token"]}");
        using var observed = await node.Host.Http.OpenAsync($"{counter}/observe", token: $"{created["token"]}");
        Task[] readings = [DrainAsync(events), DrainAsync(observed)];
        await using var kept = await node.Host.Http.FollowAsync($"{counter}/observe", "0", await node.TokenAsync("kept", "*:read:*"));
        Assert.Equal(204, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Delete, $"/v1/tokens/{created["id"]}")).Status);

        // The wait for the next check can begin after a move of the clock, and then needs another. The deadline allows only three.
        var all = Task.WhenAll(readings);
        await Eventually.StepAsync(() => all.IsCompleted, async () =>
        {
            await node.Host.AdvanceAsync(TimeSpan.FromSeconds(30));
            await Task.WhenAny(all, Task.Delay(Eventually.DefaultTimeout / 3, TestContext.Current.CancellationToken));
        });
        Assert.All(readings, reading => Assert.True(reading.IsFaulted));
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, $"{counter}/commands/add", """{"amount":1}""");
        Assert.Equal("entity", (await kept.NextAsync()).EventType);

        static Task DrainAsync(HttpResponseMessage stream)
            => stream.EnsureSuccessStatusCode().Content.CopyToAsync(Stream.Null, TestContext.Current.CancellationToken);
    }

    /// <summary>Each of them looks the token up, and only a few may do so at once.</summary>
    [Fact]
    public async Task Many_requests_at_once_with_a_new_token_are_all_served()
    {
        var token = await node.TokenAsync("busy", "locks:see:*");
        var answers = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => node.SendAsync(token, HttpMethod.Get, "/v1/locks")));
        Assert.All(answers, answer => Assert.Equal(200, answer.Status));
    }

    [Fact]
    public async Task Nobody_signs_others_out_or_stays_signed_in_with_a_revoked_token()
    {
        var (_, victim) = await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/tokens", """{"name":"victim","can":["locks:see:*"]}""");
        var token = (string)victim!["token"]!;
        var attacker = await node.TokenAsync("attacker", "locks:see:*", "entities:read:*");
        var forged = ("Cookie", $"__Host-actors=act_{victim["id"]}_{new string('b', 64)}");
        await node.SendAsync(attacker, HttpMethod.Delete, "/v1/caller/session", null, forged);
        Assert.Equal(200, (await node.SendAsync(token, HttpMethod.Get, "/v1/locks")).Status);
        Assert.Equal(403, (await node.SendAsync(attacker, HttpMethod.Get, "/v1/events?kind=entity/access-token&after=")).Status);
        Assert.Equal(403, (await node.SendAsync(attacker, HttpMethod.Get, "/v1/events?kind=entity&after=")).Status);

        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/caller/session") { Headers = { { "Authorization", $"Bearer {token}" } } };
        using var response = await node.Host.Http.SendAsync(request, TestContext.Current.CancellationToken);
        var inBrowser = response.Headers.GetValues("Set-Cookie").Single().Split('=', ';')[1];
        Assert.Equal(204, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Delete, $"/v1/tokens/{victim["id"]}")).Status);
        Assert.Equal(401, (await node.SendAsync(inBrowser, HttpMethod.Get, "/v1/locks")).Status);
    }

    /// <summary>Each token that was created with another one costs another look at the database, for every process that sees it.</summary>
    [Fact]
    public async Task Nobody_creates_tokens_with_tokens_without_end()
    {
        var token = await node.TokenAsync("low", "locks:see:nothing");
        for (var i = 0; i < 10; i++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/caller/session") { Headers = { { "Authorization", $"Bearer {token}" } } };
            using var response = await node.Host.Http.SendAsync(request, TestContext.Current.CancellationToken);
            token = response.Headers.GetValues("Set-Cookie").Single().Split('=', ';')[1];
        }

        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Post, "/v1/caller/session")).Status);
    }

    [Fact]
    public async Task Rights_to_documents_and_locks_do_not_open_more()
    {
        var token = await node.TokenAsync("narrow", "entities:write:document/*", "locks:write:shared", "groups:write:*");
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Put, "/v1/entities/stock/apple", "{}")).Status);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Delete, "/v1/entities/stock/apple")).Status);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Put, "/v1/groups/subscription:count-sales/members/me", """{"ttlSeconds":5,"partitions":8}""")).Status);
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/locks/shared/leases", """{"owner":"a","ttlSeconds":60}""", ("Idempotency-Key", "a-secret-id"));
        foreach (var path in new[] { "/v1/locks/shared?include=waiters", "/v1/locks?prefix=shared" })
        {
            var (status, body) = await node.SendAsync(token, HttpMethod.Get, path);
            Assert.True(status == (path.Contains("prefix", StringComparison.Ordinal) ? 403 : 200), $"{path}: {status}");
            Assert.DoesNotContain("a-secret-id", body!.ToJsonString(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("""{"name":"x","can":["locks:see:*"],"days":1e-9}""")]
    [InlineData("""{"name":"x","can":[null]}""")]
    [InlineData("""{"name":"x","can":[]}""")]
    public async Task A_token_that_cannot_be_is_refused(string body) => Assert.Equal(400, (await node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/tokens", body)).Status);

    [Fact]
    public async Task An_operator_repairs_sagas_without_reading_them()
    {
        const string saga = "/v1/sagas/place-order/o-1";
        await node.SendAsync(GuardedNode.Owner, HttpMethod.Put, saga, """{"input":{"orderId":"o-1","sku":"none","quantity":1,"total":1,"card":"4242424242424242"}}""");
        Assert.NotNull((await node.SendAsync(GuardedNode.Owner, HttpMethod.Get, $"{saga}/result", null, ("Prefer", "wait=20"))).Body!["input"]);
        var token = await node.TokenAsync("operator", "sagas:operate:*");
        foreach (var path in new[] { saga, "/v1/sagas?view=full" })
        {
            var (status, body) = await node.SendAsync(token, HttpMethod.Get, path);
            Assert.Equal(200, status);
            Assert.DoesNotContain("4242", body!.ToJsonString(), StringComparison.Ordinal);
        }

        await using var observed = await node.Host.Http.FollowAsync($"{saga}/observe", token: token);
        Assert.DoesNotContain("\"input\"", (await observed.NextAsync()).Data, StringComparison.Ordinal);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Get, $"{saga}/result")).Status);
        Assert.Equal(409, (await node.SendAsync(token, HttpMethod.Post, $"{saga}/actions/cancel")).Status);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Post, $"{saga}/actions/retry", """{"input":{}}""")).Status);
        Assert.Equal(403, (await node.SendAsync(token, HttpMethod.Post, $"{saga}/actions/mark-done", """{"result":1}""")).Status);
    }

    [Fact]
    public async Task A_browser_stays_signed_in_by_a_cookie_that_other_sites_cannot_use()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/caller/session") { Headers = { { "Authorization", $"Bearer {GuardedNode.Owner}" } } };
        using var response = await node.Host.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.True(response.Headers.CacheControl!.NoStore);
        var cookie = Assert.Single(response.Headers.GetValues("Set-Cookie"));
        Assert.All(["__Host-actors=act_", "secure", "samesite=strict", "httponly", "path=/"], part => Assert.Contains(part, cookie, StringComparison.OrdinalIgnoreCase));
        Assert.DoesNotContain(GuardedNode.Owner, cookie, StringComparison.Ordinal);
        var sent = ("Cookie", cookie.Split(';')[0]);
        Assert.Equal(200, (await node.SendAsync(null, HttpMethod.Get, "/v1/locks", null, sent, ("Sec-Fetch-Site", "same-origin"))).Status);
        Assert.Equal(401, (await node.SendAsync(null, HttpMethod.Get, "/v1/locks", null, sent)).Status);
        Assert.Equal(403, (await node.SendAsync(null, HttpMethod.Get, "/v1/locks", null, sent, ("Sec-Fetch-Site", "same-site"))).Status);
        Assert.Equal(204, (await node.SendAsync(null, HttpMethod.Delete, "/v1/caller/session", null, sent, ("Sec-Fetch-Site", "same-origin"))).Status);
        Assert.Equal(401, (await node.SendAsync(null, HttpMethod.Get, "/v1/locks", null, sent, ("Sec-Fetch-Site", "same-origin"))).Status);
    }
}

using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Limits;

/// <summary>A request at a limit of the manual is accepted, and one just beyond it is refused. The numbers are the manual's.</summary>
public sealed class RequestLimitTests(RequestLimitTests.Node node) : IClassFixture<RequestLimitTests.Node>
{
    private const int Day = 86_400;

    private static readonly object AddOne = new { entity = "counter", id = "limit", command = "add", body = new { amount = 1 } };
    private static readonly object ToCounter = new { command = new { type = "counter", id = "limit", name = "add", body = new { amount = 1 } } };

    private static readonly Dictionary<string, (int Limit, Func<int, Request> Create)> Limits = new()
    {
        ["bytes of an entity's id"] = (512, n => Put($"entities/document/{Text(n)}", new { })),
        ["bytes of a body"] = (1024 * 1024, n => Put($"entities/document/body-{n}", "{}".PadRight(n))),
        ["levels of a document"] = (63, n => Put($"entities/document/deep-{n}", $"{{\"a\":{new string('[', n - 1)}{new string(']', n - 1)}}}")),
        ["characters of an idempotency key"] = (200, n => Put("entities/document/keyed", new { }) with { Key = Text(n) }),
        ["size of a page"] = (1000, n => new(HttpMethod.Get, $"entities/counter?limit={n}", Body: null)),
        ["bytes of a lock's name"] = (512, n => Post($"locks/{Text(n)}/leases", new { owner = "a" })),
        ["TTL of a lock"] = (Day, n => Post($"locks/ttl-{n}/leases", new { owner = "a", ttlSeconds = n })),
        ["TTL of a leader"] = (Day, n => Put($"roles/ttl-{n}/candidates/a", new { ttlSeconds = n })),
        ["seats of a role"] = (16, n => Put($"roles/seats-{n}/policy", new { seats = n })),
        ["partitions of a group"] = (1024, n => Put($"groups/size-{n}/members/a", new { partitions = n })),
        ["limit of a rate"] = (1_000_000, n => Post("rate-limits/size/permits", new { key = "a", limit = n, periodSeconds = 1 })),
        ["period of a rate"] = (Day, n => Post("rate-limits/period/permits", new { key = "a", limit = 1, periodSeconds = n })),
        ["characters of a schedule's name"] = (90, n => Put($"schedules/{Text(n)}", new { intervalSeconds = Day, to = ToCounter })),
        ["tags of a schedule"] = (15, n => Put($"schedules/tags-{n}", new { intervalSeconds = Day, to = ToText("a"), tags = Names(n) })),
        ["characters of a schedule's input"] = (65_536, n => Put($"schedules/input-{n}", new { intervalSeconds = Day, to = ToText(Fill(n)) })),
        ["bytes of a saga's id"] = (512, n => Put($"sagas/text/{Text(n)}", new { input = new { text = "" } })),
        ["characters of a saga's input"] = (256 * 1024, n => Put($"sagas/text/input-{n}", new { input = new { text = Fill(n) } })),
        ["tags of a saga"] = (16, n => Put($"sagas/text/tags-{n}", new { input = new { text = "" }, tags = Names(n) })),
        ["characters of a definition's name"] = (100, n => Define(Text(n), Add("a"))),
        ["characters of a definition"] = (64 * 1024, n => Put($"saga-definitions/long-{n}/versions/1", DefinitionOf(n))),
        ["steps of a saga"] = (200, n => Define($"steps-{n}", [.. Names(n).Select(Add)])),
        ["permits of a hold"] = (1000, n => Define($"permits-{n}", new { name = "h", hold = "a", permits = n, steps = new[] { Add("a") } })),
        ["parallelism of a loop"] = (100, n => Define($"loop-{n}", With(Add("a"), "parallelism", n, isLoop: true))),
        ["timeout of a step"] = (3600, n => Define($"timeout-{n}", With(Add("a"), "timeoutSeconds", n))),
        ["delay of a step"] = (365 * Day, n => Define($"delay-{n}", new { name = "a", delaySeconds = n })),
        ["headers of a webhook"] = (20, n => Put($"subscriptions/headers-{n}", WebhookWith(n))),
    };

    public static TheoryData<string> LimitNames => [.. Limits.Keys];

    [Theory]
    [MemberData(nameof(LimitNames))]
    public async Task The_limit_is_accepted_and_one_more_is_refused(string name)
    {
        var (limit, create) = Limits[name];
        await SendAsync(Define("text", Add("a")));

        var (status, body) = await SendAsync(create(limit));
        Assert.True(status is >= 200 and < 300, $"{status}: {body}");

        var (beyond, problem) = await SendAsync(create(limit + 1));
        Assert.True(beyond is 400 or 413 or 422, $"{beyond}: {problem}");
    }

    [Fact]
    public async Task A_leader_has_a_value_of_up_to_4096_characters()
    {
        var (_, elected) = await SendAsync(Put("roles/valued/candidates/a", new { ttlSeconds = 600 }));
        var term = (long)elected!["term"]!;

        Assert.InRange((await SendAsync(Put("roles/valued/value", new { candidate = "a", term, value = Text(4096) }))).Status, 200, 299);
        Assert.Equal(400, (await SendAsync(Put("roles/valued/value", new { candidate = "a", term, value = Text(4097) }))).Status);
    }

    private static string Text(int length) => new('a', length);

    /// <summary>Returns the text with which an input has this many characters of JSON.</summary>
    private static string Fill(int length) => Text(length - """{"text":""}""".Length);

    private static string[] Names(int count) => [.. Enumerable.Range(0, count).Select(number => $"n{number}")];

    private static object ToText(string text) => new { saga = new { definition = "text", input = new { text } } };

    private static object Add(string name) => new { name, @do = AddOne, undo = "none" };

    private static JsonNode With(object step, string member, int value, bool isLoop = false)
    {
        var changed = JsonNode.Parse(ActorsJson.Write(step))!;
        changed[member] = value;
        if (isLoop) changed["forEach"] = "{{input.all}}";
        return changed;
    }

    private static string DefinitionOf(int length)
    {
        var definition = ActorsJson.Write(new { input = new { }, steps = new[] { Add("a") } });
        return definition.Insert(1, new string(' ', length - definition.Length));
    }

    // No counter has this prefix, so the address is never called.
    private static object WebhookWith(int headers) => new
    {
        events = new { kind = "entity/counter", prefix = "never-" },
        to = new { webhook = new { url = "https://example.invalid/hook", headers = Names(headers).ToDictionary(name => name) } },
    };

    private static Request Define(string name, params object[] steps)
        => Put($"saga-definitions/{name}/versions/1", new { input = new { text = "string", all = "array?" }, steps });

    private static Request Put(string path, object body) => new(HttpMethod.Put, path, body);

    private static Request Post(string path, object body) => new(HttpMethod.Post, path, body);

    private Task<(int Status, JsonNode? Body)> SendAsync(Request request)
    {
        var json = request.Body is null or string ? (string?)request.Body : ActorsJson.Write(request.Body);
        return node.Host.Http.RequestJsonAsync(request.Method, $"/v1/{request.Path}", json, ("Idempotency-Key", request.Key));
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            silo: silo => silo.Configuration["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(new byte[32]));
    }

    private sealed record Request(HttpMethod Method, string Path, object? Body, string? Key = null);
}

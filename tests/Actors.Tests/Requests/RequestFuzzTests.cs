using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;

namespace Actors.Tests.Requests;

/// <summary>
/// Sends nonsense to every operation that the API describes: well-formed, half formed and hostile values in paths, queries, headers and bodies.
/// Whatever comes, it is the caller's fault and not the service's, and nothing that cannot succeed says that it may be tried again.
/// </summary>
public sealed class RequestFuzzTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const int Rounds = 40;

    private static readonly string[] Texts =
    [
        "a", "stock", "document", "counter", "place-order", "get", "0", "-1", "é 🦊", "%25ff", "a{b}c", "..", "*", "\"", "'; drop table record; --", " ",
        "\u200b", "nul\u0001",
        new string('x', 513), "9223372036854775808", "true", "null",
    ];

    private static readonly string[] Values =
    [
        "null", "true", "0", "-1", "1", "1e400", "0.5", "9223372036854775807", "9223372036854775808", "\"\"", "\"a\"", "\"\\ud800\"", "\"\\u0000\"",
        "[]", "[null]", "{}",
        "{\"\\ud800\":1}", "{\"a\":{\"b\":[1]}}", "{\"\":\"\"}", "\"2026-13-45\"", "[[[[[[]]]]]]", "\"exclusive\"",
    ];

    private static readonly (string Name, string[] Values)[] Headers =
    [
        ("If-Match", ["*", "\"1\"", "W/\"1\"", "\"-1\"", "x", "\"1\",\"2\""]), ("If-None-Match", ["*", "\"0\"", ",", "\""]),
        ("Prefer", ["wait=0", "wait=-1", "wait=x", "wait="]),
        ("Idempotency-Key", ["k", "\"\"", "\u00e9", "k k"]), ("Actors-Fencing-Token", ["1", "0", "1;lock=\"a\"", "1;lock=%\"%ff\"", "1;lock=\"\\\""]),
        ("Actors-Ttl-Seconds", ["1", "-1", "1e9", "NaN"]), ("Last-Event-ID", ["1", "!", "MTswLjc"]),
        ("Content-Type", ["text/plain", "application/json; charset=latin1", "/"]),
    ];

    private readonly Random _random = new(20261217);

    [Fact(Timeout = 120_000)]
    [SecondTier]
    public async Task No_request_ends_as_a_fault_of_the_service()
    {
        var cancel = TestContext.Current.CancellationToken;
        var api = JsonNode.Parse(await node.Host.Http.GetStringAsync("/openapi/v1.json", cancel))!;
        var members = Members(api).Distinct().ToArray();
        using var handler = new SocketsHttpHandler { RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1 };
        using var http = new HttpClient(handler) { BaseAddress = node.Host.Http.BaseAddress };
        var started = Stopwatch.StartNew();
        var faults = new List<string>();
        for (var round = 0; round < Rounds && started.Elapsed < TimeSpan.FromSeconds(60); round++)
        {
            foreach (var (path, operations) in api["paths"]!.AsObject())
            {
                foreach (var (method, operation) in operations!.AsObject())
                {
                    if (await SendAsync(http, method, path, operation!["requestBody"] is not null, members) is { } fault) faults.Add(fault);
                }
            }
        }

        Assert.True(faults.Count == 0, $"{faults.Count} faults:\n{string.Join('\n', faults.Distinct().Take(20))}");
    }

    /// <summary>Null, or what is wrong with the answer.</summary>
    private async Task<string?> SendAsync(HttpClient http, string method, string path, bool hasBody, string[] members)
    {
        var filled = string.Join('/', path.Split('/').Select(part => part.StartsWith('{') ? Uri.EscapeDataString(One(Texts)) : part));
        var text = Uri.EscapeDataString(One(Texts));
        string[] queries = ["", "", "?limit=1", "?limit=x", "?prefix=%ff", $"?cursor={text}", $"?prefix={text}", "?kind=entity&after=", "?token=1", "?tag=a"];
        using var request = new HttpRequestMessage(new HttpMethod(method.ToUpperInvariant()), filled + One(queries));
        var body = hasBody ? Body(members) : null;
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        var (name, values) = One(Headers);
        var value = One(values);
        if (name != "Content-Type") request.Headers.TryAddWithoutValidation(name, value);
        else if (request.Content is { } content && content.Headers.Remove(name)) content.Headers.TryAddWithoutValidation(name, value);

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
        var status = (int)response.StatusCode;
        if (status < 400) return null;
        var answer = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        var isRight = status < 500 && answer.Contains("\"code\":", StringComparison.Ordinal)
            && (status is not (400 or 404 or 422) || answer.Contains("\"retryable\":false", StringComparison.Ordinal));
        return isRight ? null : $"{method} {request.RequestUri} {name}: {value} {body} -> {status} {answer}";
    }

    private string Body(string[] members) => _random.Next(6) switch
    {
        0 => One(Values),
        1 => "{\"a\":",
        _ => $"{{{string.Join(',', Enumerable.Range(0, _random.Next(1, 5)).Select(_ => One(members)).Distinct().Select(member => $"\"{member}\":{One(Values)}"))}}}",
    };

    private T One<T>(T[] all) => all[_random.Next(all.Length)];

    /// <summary>The names of all members that any body has.</summary>
    private static IEnumerable<string> Members(JsonNode api) => api["components"]!["schemas"]!.AsObject()
        .SelectMany(schema => schema.Value!["properties"]?.AsObject().Select(member => member.Key) ?? [])
        .Concat(["amount", "quantity", "order", "value", "ttlSeconds"]);
}

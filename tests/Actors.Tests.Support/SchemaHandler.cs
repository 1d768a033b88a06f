using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Testing;
using Json.Schema;

namespace Actors.Tests.Support;

/// <summary>Fails a request whose response is not as the node's own OpenAPI document says.</summary>
public sealed partial class SchemaHandler : DelegatingHandler
{
    private readonly ConcurrentDictionary<(JsonNode Operation, int Status), JsonSchema?> _schemas = new();
    private readonly SemaphoreSlim _reading = new(1);
    private JsonNode? _document;

    private SchemaHandler()
        : base(new SocketsHttpHandler())
    {
    }

    /// <summary>Has the host's HTTP client check every response.</summary>
    public static ActorsTestHost Watch(ActorsTestHost host)
    {
        host.Http = new HttpClient(new SchemaHandler()) { BaseAddress = host.Http.BaseAddress, Timeout = host.Http.Timeout };
        return host;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var document = await ReadAsync(request.RequestUri!, cancellationToken);
        if (Find(document, request) is not { } operation || response.Content.Headers.ContentType?.MediaType == "text/event-stream") return response;
        var status = (int)response.StatusCode;
        var schema = _schemas.GetOrAdd((operation, status), _ => Schema(document, operation, status));
        await response.Content.LoadIntoBufferAsync(cancellationToken);
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        if (schema is null ? text.Length == 0 : schema.Evaluate(JsonNode.Parse(text)).IsValid) return response;
        throw new InvalidOperationException($"{request.Method} {request.RequestUri} returned {status}, which is not as OpenAPI says: {text}");
    }

    private async Task<JsonNode> ReadAsync(Uri uri, CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            if (_document is { } read) return read;
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(uri, "/openapi/v1.json"));
            using var response = await base.SendAsync(request, cancellationToken);
            return _document = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellationToken))!;
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <summary>The operation whose path fits with the fewest parameters.</summary>
    private static JsonNode? Find(JsonNode document, HttpRequestMessage request) => document["paths"]!.AsObject()
        .Where(path => Fits(path.Key.Split('/'), request.RequestUri!.AbsolutePath.Split('/')))
        .OrderBy(path => path.Key.Count(character => character == '{'))
        .Select(path => path.Value![request.Method.Method.ToLowerInvariant()])
        .FirstOrDefault(operation => operation is not null);

    private static bool Fits(string[] template, string[] segments)
        => template.Length == segments.Length && template.Zip(segments).All(pair => Fits(pair.First, pair.Second));

    private static bool Fits(string template, string segment) => template.StartsWith('{') ? segment.Length > 0 : template == segment;

    private static JsonSchema? Schema(JsonNode document, JsonNode operation, int status)
    {
        var response = operation["responses"]![$"{status}"]
            ?? throw new InvalidOperationException($"The OpenAPI document has no status {status} for {operation["operationId"]}.");
        if (response["content"]?.AsObject().First().Value!["schema"] is not { } schema) return null;
        var definitions = new JsonObject();
        AddReferenced(schema);
        var whole = new JsonObject { ["allOf"] = new JsonArray(schema.DeepClone()), ["$defs"] = definitions };
        return JsonSchema.FromText(whole.ToJsonString().Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal));

        // All schemas of the document would take longer to compile than most tests to run.
        void AddReferenced(JsonNode part)
        {
            foreach (var name in Reference().Matches(part.ToJsonString()).Select(reference => reference.Groups[1].Value))
            {
                var definition = document["components"]!["schemas"]![name]!;
                if (definitions.TryAdd(name, definition.DeepClone())) AddReferenced(definition);
            }
        }
    }

    [GeneratedRegex("#/components/schemas/([^/\"]+)")]
    private static partial Regex Reference();
}

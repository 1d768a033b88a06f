using System.Text.Json.Nodes;

namespace Actors.Tests.Compatibility;

/// <summary>Finds where an OpenAPI document accepts less, or promises less, than a released one.</summary>
internal sealed class OpenApiComparison
{
    private readonly JsonNode _released;
    private readonly JsonNode _current;
    private readonly List<string> _breaks = [];

    // Schemas can contain themselves.
    private readonly HashSet<JsonNode> _entered = [];

    private OpenApiComparison(JsonNode released, JsonNode current)
    {
        _released = released;
        _current = current;
    }

    internal static IReadOnlyList<string> FindBreaks(JsonNode released, JsonNode current)
    {
        var comparison = new OpenApiComparison(released, current);
        foreach (var (path, operations) in Members(released["paths"]))
        {
            foreach (var (method, operation) in Members(operations))
            {
                comparison.CompareOperation($"{method.ToUpperInvariant()} {path}:", operation!, current["paths"]![path]?[method]);
            }
        }

        return comparison._breaks;
    }

    private void CompareOperation(string route, JsonNode released, JsonNode? current)
    {
        if (current is null)
        {
            _breaks.Add($"{route} the operation is gone");
            return;
        }

        // Generated clients name their methods after it.
        var id = (string?)released["operationId"];
        if (id is not null && id != (string?)current["operationId"]) _breaks.Add($"{route} the id was {id}, is {current["operationId"]}");

        CompareParameters(route, Parameters(released), Parameters(current));
        if (IsRequired(current["requestBody"]) && !IsRequired(released["requestBody"])) _breaks.Add($"{route} body is now required");
        CompareContent($"{route} body", released["requestBody"], current["requestBody"], isRequest: true);
        foreach (var (status, response) in Members(released["responses"]))
        {
            CompareContent($"{route} {status}", response, current["responses"]![status], isRequest: false);
        }
    }

    private void CompareParameters(string route, Dictionary<string, JsonNode> released, Dictionary<string, JsonNode> current)
    {
        foreach (var (name, parameter) in released)
        {
            CompareSchema($"{route} {name}", parameter["schema"], current.GetValueOrDefault(name)?["schema"], isRequest: true);
        }

        foreach (var (name, parameter) in current)
        {
            // The route itself requires these, whether or not a document lists them.
            if ((string?)parameter["in"] == "path") continue;
            if (IsRequired(parameter) && !IsRequired(released.GetValueOrDefault(name))) _breaks.Add($"{route} {name} is now required");
        }
    }

    private void CompareContent(string place, JsonNode? released, JsonNode? current, bool isRequest)
    {
        if (released is not null && current is null)
        {
            _breaks.Add($"{place} is gone");
            return;
        }

        foreach (var (mediaType, content) in Members(released?["content"]))
        {
            var kept = current!["content"]?[mediaType];
            if (kept is null) _breaks.Add($"{place} lost the media type {mediaType}");
            else CompareSchema(place, content!["schema"], kept["schema"], isRequest);
        }
    }

    private void CompareSchema(string place, JsonNode? releasedSchema, JsonNode? currentSchema, bool isRequest)
    {
        if (releasedSchema is not JsonObject) return;
        if (currentSchema is not JsonObject)
        {
            _breaks.Add($"{place} is gone");
            return;
        }

        CompareTypes(place, Types(_released, releasedSchema), Types(_current, currentSchema), isRequest);
        var released = Resolve(_released, releasedSchema);
        var current = Resolve(_current, currentSchema);
        if (!_entered.Add(released)) return;

        CompareValues(place, released, current, isRequest);
        CompareRequired(place, released, current, isRequest);
        CompareSchema($"{place}[]", released["items"], current["items"], isRequest);
        CompareSchema($"{place}.*", released["additionalProperties"], current["additionalProperties"], isRequest);
        foreach (var (name, member) in Members(released["properties"]))
        {
            CompareSchema($"{place}.{name}", member, current["properties"]?[name], isRequest);
        }

        _entered.Remove(released);
    }

    private void CompareTypes(string place, string[] released, string[] current, bool isRequest)
    {
        var fits = isRequest ? Accepts(current, released) : Accepts(released, current);
        if (!fits) _breaks.Add($"{place} was {Describe(released)}, is {Describe(current)}");

        static string Describe(string[] types) => types.Length == 0 ? "anything" : string.Join('|', types);

        static bool Accepts(string[] reader, string[] writer)
        {
            if (reader.Length == 0) return true;
            return writer.Length > 0 && writer.All(reader.Contains);
        }
    }

    private void CompareValues(string place, JsonNode released, JsonNode current, bool isRequest)
    {
        if (current["enum"] is { } values)
        {
            _breaks.AddRange(Words(released["enum"]).Except(Words(values)).Select(value => $"{place} lost the value {value}"));
        }

        if (!isRequest || released["default"] is not { } assumed) return;
        if (!JsonNode.DeepEquals(assumed, current["default"])) _breaks.Add($"{place} lost the default {assumed}");
    }

    private void CompareRequired(string place, JsonNode released, JsonNode current, bool isRequest)
    {
        var before = Words(released["required"]);
        var now = Words(current["required"]);
        if (isRequest)
        {
            _breaks.AddRange(now.Except(before).Select(name => $"{place}.{name} is now required"));
            return;
        }

        var optional = before.Except(now).Where(name => current["properties"]?[name] is not null);
        _breaks.AddRange(optional.Select(name => $"{place}.{name} may now be missing"));
    }

    /// <summary>Follows references, and takes the first alternative other than null.</summary>
    private static JsonNode Resolve(JsonNode document, JsonNode schema)
    {
        if (schema["oneOf"] is JsonArray cases) return Resolve(document, cases.First(option => option!["type"]?.ToString() != "null")!);
        if ((string?)schema["$ref"] is { } reference) return document["components"]!["schemas"]![reference.Split('/')[^1]]!;
        return schema;
    }

    /// <summary>Returns the JSON types that a schema allows; none if it allows anything.</summary>
    private static string[] Types(JsonNode document, JsonNode schema)
    {
        if (schema["oneOf"] is not JsonArray cases) return [.. Words(Resolve(document, schema)["type"]).Order(StringComparer.Ordinal)];

        var alternatives = cases.Select(option => Types(document, option!)).ToList();
        if (alternatives.Any(types => types.Length == 0)) return [];
        return [.. alternatives.SelectMany(types => types).Distinct().Order(StringComparer.Ordinal)];
    }

    private static Dictionary<string, JsonNode> Parameters(JsonNode operation) => (operation["parameters"]?.AsArray() ?? [])
        .ToDictionary(parameter => $"{parameter!["in"]} {parameter["name"]}", parameter => parameter!);

    private static bool IsRequired(JsonNode? node) => (bool?)node?["required"] == true;

    private static JsonObject Members(JsonNode? node) => node?.AsObject() ?? [];

    private static string[] Words(JsonNode? node) => node switch
    {
        null => [],
        JsonArray words => [.. words.OfType<JsonNode>().Select(word => word.ToString())],
        _ => [node.ToString()],
    };
}

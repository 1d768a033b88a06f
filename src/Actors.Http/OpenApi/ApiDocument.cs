using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Actors.OpenApi;

/// <summary>
/// A copy of the recorded OpenAPI document that operations and schemas can be added to. It starts from a file, so the application's own
/// document and JSON options do not affect it.
/// </summary>
internal sealed partial class ApiDocument
{
    private const string SchemaPrefix = "#/components/schemas/";

    private static readonly Lazy<JsonElement> Recorded = new(Read);
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = ActorsJson.Options.Encoder, MaxDepth = 256 };

    // The nodes are made on demand, so the parts that are not touched cost nothing.
    private readonly JsonObject _root = JsonObject.Create(Recorded.Value)!;

    private readonly HashSet<string> _reserved = [];

    private JsonObject Schemas => _root["components"]!["schemas"]!.AsObject();

    internal static JsonObject ReferenceTo(string schema) => new() { ["$ref"] = SchemaPrefix + schema };

    /// <summary>
    /// Returns a new name for a schema, such as "Stock_AddItem_Command". Generators cut a name at its dots, and no recorded one has '_'.
    /// </summary>
    internal string ReserveName(IEnumerable<string> words)
    {
        var wanted = string.Join('_', words.Select(Capitalize));
        var name = wanted;
        for (var number = 2; !_reserved.Add(name); number++) name = $"{wanted}{number}";
        return name;
    }

    /// <summary>Adds a schema, and returns a reference to it.</summary>
    internal JsonObject AddSchema(string name, JsonNode schema)
    {
        Schemas.Add(name, schema);
        return ReferenceTo(name);
    }

    /// <summary>Returns a copy of the schema that a reference names.</summary>
    internal JsonObject CopySchema(JsonNode reference)
        => Schemas[((string)reference["$ref"]!)[SchemaPrefix.Length..]]!.DeepClone().AsObject();

    /// <summary>Adds a copy of a recorded operation in which some parameters of the path have a value, and returns it.</summary>
    internal JsonObject AddOperation(string method, string template, params (string Name, string Value)[] fixedParameters)
    {
        var operation = _root["paths"]![template]![method]!.DeepClone().AsObject();
        var path = template;
        foreach (var (name, value) in fixedParameters)
        {
            path = path.Replace($"{{{name}}}", value, StringComparison.Ordinal);
            operation["parameters"]!.AsArray().RemoveAll(one => (string?)one!["in"] == "path" && (string?)one["name"] == name);
        }

        _root["paths"]![path] = new JsonObject { [method] = operation };
        return operation;
    }

    /// <summary>Says in the document's description that it lacks the application's types, and what to do.</summary>
    internal void ExplainAbsence(string advice)
    {
        var info = _root["info"]!;
        info["description"] = $"{info["description"]} This document lacks the application's own commands and sagas. {advice}";
    }

    internal byte[] ToUtf8() => JsonSerializer.SerializeToUtf8Bytes(_root, Indented);

    private static string Capitalize(string word)
        => string.Concat(NamePart().Matches(word).Select(part => char.ToUpperInvariant(part.Value[0]) + part.Value[1..]));

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex NamePart();

    private static JsonElement Read()
    {
        using var file = typeof(ApiDocument).Assembly.GetManifestResourceStream("openapi.json")!;
        return JsonSerializer.Deserialize<JsonElement>(file);
    }
}

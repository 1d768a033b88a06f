using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.OpenApi;

/// <summary>
/// Adds a JSON schema of a silo to the OpenAPI document. Its references point into the schema itself, which generators cannot follow. So
/// each part that is referred to becomes a schema of the document.
/// </summary>
internal sealed class SchemaImport
{
    private const string Root = "#";

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 256 };

    private readonly ApiDocument _document;
    private readonly string _name;
    private readonly bool _isReply;

    /// <summary>The names of the parts that become schemas of the document, by their JSON pointers.</summary>
    private readonly Dictionary<string, string> _parts = [];

    private SchemaImport(ApiDocument document, string name, bool isReply)
    {
        _document = document;
        _name = name;
        _isReply = isReply;
        _parts[Root] = name;
    }

    /// <summary>Adds the schema of something that callers send, and returns a reference to it.</summary>
    internal static JsonNode AddRequest(ApiDocument document, string name, string schema)
        => new SchemaImport(document, name, isReply: false).Add(schema);

    /// <summary>Adds the schema of a reply, and returns a reference to it.</summary>
    internal static JsonNode AddReply(ApiDocument document, string name, string schema)
        => new SchemaImport(document, name, isReply: true).Add(schema);

    private JsonObject Add(string json)
    {
        var schema = JsonNode.Parse(json, documentOptions: Deep)!;
        FindParts(schema);
        return Import(schema, Root);
    }

    private void FindParts(JsonNode schema)
    {
        if (TargetOf(schema) is { } target) _parts.TryAdd(target, $"{_name}.part{_parts.Count}");
        foreach (var (inner, _) in InnerSchemas(schema)) FindParts(inner);
    }

    /// <summary>Returns what stands for a schema in the document: its adapted form, or a reference to that.</summary>
    private JsonObject Import(JsonNode schema, string pointer)
    {
        if (TargetOf(schema) is { } target) return ApiDocument.ReferenceTo(_parts[target]);
        foreach (var (inner, path) in InnerSchemas(schema).ToList())
        {
            inner.ReplaceWith(Import(inner, $"{pointer}/{path}"));
        }

        var adapted = Adapt(schema);
        return _parts.TryGetValue(pointer, out var name) ? _document.AddSchema(name, adapted) : adapted;
    }

    private JsonObject Adapt(JsonNode original)
    {
        // Many generators do not know the schemas 'true' and 'false'.
        if (original is not JsonObject) return (bool)original ? [] : new JsonObject { ["not"] = new JsonObject() };

        var schema = original.DeepClone().AsObject();
        if (schema["enum"] is JsonArray words) schema.TryAdd("type", TypeOf("string", isNullable: words.Contains(null)));
        if (_isReply && schema.ContainsKey("writeOnly")) return Hidden(Allows(schema, "null"));

        // Generators take a member with a default for one that is always there.
        schema.Remove("default");

        // A later build may add members, which must not break the clients of this one.
        if (_isReply && IsFalse(schema["additionalProperties"])) schema.Remove("additionalProperties");

        // Generators take an object without members for an empty one.
        var hasMembers = schema.ContainsKey("properties") || schema.ContainsKey("anyOf");
        if (Allows(schema, "object") && !hasMembers) schema.TryAdd("additionalProperties", new JsonObject());
        if (Allows(schema, "array")) schema.TryAdd("items", new JsonObject());
        return schema;
    }

    /// <summary>A reply has the same text for every secret, whatever its type.</summary>
    private static JsonObject Hidden(bool isNullable) => new()
    {
        ["type"] = TypeOf("string", isNullable),
        ["description"] = $"A secret. It is shown as '{SecretJson.Hidden}'.",
    };

    private static JsonNode TypeOf(string type, bool isNullable) => isNullable ? new JsonArray(type, "null") : JsonValue.Create(type);

    private static bool Allows(JsonObject schema, string type) => schema["type"] is JsonArray types
        ? types.Any(one => (string?)one == type)
        : (string?)schema["type"] == type;

    private static bool IsFalse(JsonNode? schema) => schema?.GetValueKind() == JsonValueKind.False;

    private static string? TargetOf(JsonNode schema)
        => (schema as JsonObject)?["$ref"] is { } pointer ? Uri.UnescapeDataString((string)pointer!) : null;

    /// <summary>The schemas right inside of one, with their paths. A member can be named like a keyword, so the place decides.</summary>
    private static IEnumerable<(JsonNode Schema, string Path)> InnerSchemas(JsonNode schema)
    {
        if (schema is not JsonObject keywords) yield break;
        foreach (var (name, member) in keywords["properties"]?.AsObject() ?? []) yield return (member!, $"properties/{Escape(name)}");
        foreach (var (index, choice) in (keywords["anyOf"]?.AsArray() ?? []).Index()) yield return (choice!, $"anyOf/{index}");
        if (keywords["items"] is { } items) yield return (items, "items");
        if (keywords["additionalProperties"] is JsonObject values) yield return (values, "additionalProperties");
    }

    private static string Escape(string name)
        => name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}

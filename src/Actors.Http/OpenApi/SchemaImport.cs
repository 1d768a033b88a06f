using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.OpenApi;

/// <summary>
/// Adds a JSON schema of a silo to the OpenAPI document. Generators cannot follow its references, which point into the schema itself, and
/// they number the types that have no name. So each such part becomes a schema of the document, which is named after its place.
/// </summary>
internal sealed class SchemaImport
{
    private const string Root = "#";

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 256 };

    private readonly ApiDocument _document;
    private readonly bool _isReply;

    /// <summary>The JSON pointers of the root, and of the parts that are referred to, in the order of their first references.</summary>
    private readonly List<string> _targets = [Root];

    /// <summary>The names of the parts that become schemas of the document, by their JSON pointers.</summary>
    private readonly Dictionary<string, string> _names = [];

    private SchemaImport(ApiDocument document, bool isReply)
    {
        _document = document;
        _isReply = isReply;
    }

    /// <summary>Adds the schema of something that callers send, and returns a reference to it.</summary>
    internal static JsonNode AddRequest(ApiDocument document, string[] address, string schema)
        => new SchemaImport(document, isReply: false).Add(address, schema);

    /// <summary>Adds the schema of a reply, and returns a reference to it.</summary>
    internal static JsonNode AddReply(ApiDocument document, string[] address, string schema)
        => new SchemaImport(document, isReply: true).Add(address, schema);

    private JsonObject Add(string[] address, string json)
    {
        var schema = JsonNode.Parse(json, documentOptions: Deep)!;
        FindTargets(schema);
        NameParts(schema, Root, address);
        return Import(schema, Root);
    }

    private void FindTargets(JsonNode schema)
    {
        if (TargetOf(schema) is { } target && !_targets.Contains(target)) _targets.Add(target);
        foreach (var inner in InnerSchemas(schema)) FindTargets(inner.Schema);
    }

    private void NameParts(JsonNode schema, string pointer, string[] words)
    {
        if (_targets.Contains(pointer) || IsType(schema)) _names[pointer] = _document.ReserveName(words);
        foreach (var inner in InnerSchemas(schema)) NameParts(inner.Schema, $"{pointer}/{inner.Path}", [.. words, inner.Word]);
    }

    /// <summary>Whether generators make a class or an enum of it.</summary>
    private bool IsType(JsonNode schema) => schema is JsonObject keywords
        && !IsHidden(keywords)
        && (keywords.ContainsKey("properties") || keywords.ContainsKey("enum") || keywords.ContainsKey("anyOf"));

    private bool IsHidden(JsonObject schema) => _isReply && schema.ContainsKey("writeOnly");

    /// <summary>Returns what stands for a schema in the document: its adapted form, or a reference to that.</summary>
    private JsonObject Import(JsonNode schema, string pointer)
    {
        if (TargetOf(schema) is { } target) return ApiDocument.ReferenceTo(_names[target]);
        var hasDerivedTypes = DerivedSchemas.FindDiscriminator(schema) is not null && IsType(schema);
        var adapted = hasDerivedTypes ? ImportWithDerivedTypes(schema, pointer) : ImportInPlace(schema, pointer);
        return _names.TryGetValue(pointer, out var name) ? _document.AddSchema(name, adapted) : adapted;
    }

    private JsonObject ImportInPlace(JsonNode schema, string pointer)
    {
        foreach (var inner in InnerSchemas(schema).ToList()) inner.Schema.ReplaceWith(Import(inner.Schema, $"{pointer}/{inner.Path}"));
        return Adapt(schema);
    }

    private JsonObject ImportWithDerivedTypes(JsonNode schema, string pointer)
    {
        var derived = new DerivedSchemas(_document, _names[pointer], schema);
        foreach (var choice in InnerSchemas(schema).ToList())
        {
            var place = $"{pointer}/{choice.Path}";
            derived.Add(_names.GetValueOrDefault(place), ImportInPlace(choice.Schema, place));
        }

        return derived.Complete();
    }

    private JsonObject Adapt(JsonNode original)
    {
        // Many generators do not know the schemas 'true' and 'false'.
        if (original is not JsonObject) return (bool)original ? [] : new JsonObject { ["not"] = new JsonObject() };

        var schema = original.DeepClone().AsObject();
        if (schema["enum"] is JsonArray words) schema.TryAdd("type", TypeOf("string", isNullable: words.Contains(null)));
        if (IsHidden(schema)) return Hidden(Allows(schema, "null"));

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

    /// <summary>The schemas right inside of one. A member can be named like a keyword, so the place decides.</summary>
    private static IEnumerable<Inner> InnerSchemas(JsonNode schema)
    {
        if (schema is not JsonObject keywords) yield break;
        foreach (var (name, member) in keywords["properties"]?.AsObject() ?? [])
        {
            yield return new(member!, $"properties/{Escape(name)}", name);
        }

        foreach (var (index, choice) in (keywords["anyOf"]?.AsArray() ?? []).Index())
        {
            yield return new(choice!, $"anyOf/{index}", DerivedSchemas.TagOf(choice)?.Value.ToString() ?? "base");
        }

        if (keywords["items"] is { } items) yield return new(items, "items", "item");
        if (keywords["additionalProperties"] is JsonObject values) yield return new(values, "additionalProperties", "value");
    }

    private static string Escape(string name)
        => name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    /// <summary>A schema inside of another, with what its place adds to the pointer and to the name.</summary>
    private sealed record Inner(JsonNode Schema, string Path, string Word);
}

using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.OpenApi;

/// <summary>Turns a silo's choice between derived types into a base schema, and one that extends it for each type. See README.md.</summary>
/// <param name="document">Gets the schemas of the derived types.</param>
/// <param name="baseName">The name of the base schema.</param>
/// <param name="original">The silo's schema, for which <see cref="FindDiscriminator"/> has a result.</param>
internal sealed class DerivedSchemas(ApiDocument document, string baseName, JsonNode original)
{
    private readonly string _discriminator = FindDiscriminator(original)!;
    private readonly List<(string? Name, JsonObject Schema)> _choices = [];

    /// <summary>Returns the member that tells the choices apart; null if a schema has none that OpenAPI can describe.</summary>
    internal static string? FindDiscriminator(JsonNode schema)
    {
        if ((schema as JsonObject)?["anyOf"] is not JsonArray choices) return null;
        var tags = choices.Select(TagOf).OfType<Tag>().ToList();
        if (tags.Count == 0 || tags.Exists(tag => tag.Value.GetValueKind() != JsonValueKind.String)) return null;

        // Only the base type itself can do without one, and each derived type has its members.
        var untagged = choices.Where(choice => TagOf(choice) is null).ToList();
        if (untagged.Count > 1) return null;
        var inherited = untagged.SelectMany(MembersOf).Select(member => member.Key).ToList();
        return choices.All(choice => inherited.TrueForAll(MembersOf(choice).ContainsKey)) ? tags[0].Member : null;
    }

    /// <summary>Returns the discriminator of a derived type, which is the only constant in a silo's schemas.</summary>
    internal static Tag? TagOf(JsonNode? choice)
    {
        var (name, member) = MembersOf(choice).FirstOrDefault();
        return (member as JsonObject)?["const"] is { } value ? new Tag(name, value) : null;
    }

    /// <summary>Adds a choice whose members are imported.</summary>
    internal void Add(string? name, JsonObject choice) => _choices.Add((name, choice));

    /// <summary>Adds the derived types to the document, and returns the base schema.</summary>
    internal JsonObject Complete()
    {
        var own = _choices.Find(choice => TagOf(choice.Schema) is null).Schema;
        var inherited = MembersOf(own).DeepClone().AsObject();
        inherited[_discriminator] = new JsonObject { ["type"] = "string" };

        var mapping = new JsonObject();
        foreach (var (name, choice) in _choices)
        {
            if (TagOf(choice) is not { } tag) continue;
            mapping[tag.Value.ToString()] = document.AddSchema(name!, Extend(choice, inherited))["$ref"]!.DeepClone();
        }

        var exact = new JsonObject
        {
            ["type"] = new JsonArray("object", "null"),
            ["anyOf"] = new JsonArray([.. _choices.Select(choice => choice.Schema)]),
        };
        var schema = new JsonObject
        {
            ["type"] = original["type"]?.DeepClone() ?? "object",
            ["properties"] = inherited,
            ["required"] = (own ?? original)["required"]?.DeepClone() ?? new JsonArray(),
            ["discriminator"] = new JsonObject { ["propertyName"] = _discriminator, ["mapping"] = mapping },
            ["oneOf"] = new JsonArray(exact),
        };
        if (original["writeOnly"] is { } isSecret) schema["writeOnly"] = isSecret.DeepClone();
        return schema;
    }

    private JsonObject Extend(JsonObject choice, JsonObject inherited)
    {
        var added = MembersOf(choice).Where(member => !inherited.ContainsKey(member.Key));
        var required = (choice["required"]?.AsArray().GetValues<string>() ?? []).Where(name => !inherited.ContainsKey(name));
        var extension = new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject(added.Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()))),
            ["required"] = new JsonArray([.. required]),
        };
        return new JsonObject { ["allOf"] = new JsonArray(ApiDocument.ReferenceTo(baseName), extension) };
    }

    private static JsonObject MembersOf(JsonNode? schema) => (schema as JsonObject)?["properties"]?.AsObject() ?? [];

    /// <summary>A discriminator, and the value that it has for one derived type.</summary>
    internal sealed record Tag(string Member, JsonNode Value);
}

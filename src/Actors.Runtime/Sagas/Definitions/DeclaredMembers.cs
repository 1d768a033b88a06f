using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Input;

namespace Actors.Sagas.Definitions;

/// <summary>The members of an input or of a signal's payload, such as <c>{"sku": "string", "note": "string?"}</c>.</summary>
internal sealed class DeclaredMembers(DefinitionPart declaration)
{
    internal const string Secret = "secret";

    private static readonly string[] Types = ["string", "number", "integer", "boolean", "object", "array", Secret];

    private readonly Dictionary<string, string> _types = declaration.Members.ToDictionary(
        member => member.Name, member => member.Part.OneOf([.. Types, .. Types.Select(type => $"{type}?")]));

    internal IReadOnlyCollection<string> Names => _types.Keys;

    internal bool HasSecret => Names.Any(name => TypeOf(name) == Secret);

    internal string Allowed => _types.Count == 0 ? "No members are declared." : $"Allowed members: {string.Join(", ", _types.Select(one => $"{one.Key}: {one.Value}"))}.";

    /// <summary>The JSON schema, as JSON text.</summary>
    internal string Schema => ActorsJson.Write(new
    {
        Type = "object",
        Properties = _types.Keys.ToDictionary(name => name, SchemaOf),
        Required = _types.Keys.Where(name => !IsOptional(name)).ToList(),
        AdditionalProperties = false,
    });

    internal bool Matches(DeclaredMembers other) => _types.Count == other._types.Count && !_types.Except(other._types).Any();

    /// <summary>The type of a member; null if it is not declared.</summary>
    internal string? TypeOf(string name) => _types.GetValueOrDefault(name)?.TrimEnd('?');

    /// <summary>The type of a declared member in JSON. <see cref="JsonValueKind.True"/> stands for a boolean.</summary>
    internal JsonValueKind KindOf(string name) => TypeOf(name) switch
    {
        "number" or "integer" => JsonValueKind.Number,
        "boolean" => JsonValueKind.True,
        "object" => JsonValueKind.Object,
        "array" => JsonValueKind.Array,
        _ => JsonValueKind.String,
    };

    /// <summary>Returns a value in the form in which it is stored: with all members in their order, and with its secrets marked.</summary>
    /// <exception cref="JsonException">The value does not match.</exception>
    internal string Normalize(string json)
    {
        var sent = DefinitionReader.Parse(json);
        if (sent.ValueKind != JsonValueKind.Object) throw new JsonException($"It is not a JSON object. {Allowed}");
        foreach (var member in sent.EnumerateObject())
        {
            if (!_types.ContainsKey(member.Name)) throw new JsonException($"The member '{member.Name}' is unknown. {Allowed}");
        }

        return ActorsJson.Write(_types.Keys.ToDictionary(name => name, name => Read(name, sent.TryGetProperty(name, out var value) ? value : default)));
    }

    private object SchemaOf(string name) => TypeOf(name) switch
    {
        "integer" => new { Type = SchemaTypeOf(name), Format = "int64" },
        "number" => new { Type = SchemaTypeOf(name), Format = "decimal" },
        _ => new { Type = SchemaTypeOf(name) },
    };

    private object SchemaTypeOf(string name)
    {
        var type = TypeOf(name) == Secret ? "string" : TypeOf(name)!;
        return IsOptional(name) ? new[] { type, "null" } : type;
    }

    private bool IsOptional(string name) => _types[name].EndsWith('?');

    private object? Read(string name, JsonElement value)
    {
        // Otherwise a caller could mark any value as a secret, and so hide it from conditions and operators, but not from services.
        var isMarked = value.ValueKind is JsonValueKind.Object or JsonValueKind.Array && value.GetRawText().Contains(SecretJson.Member, StringComparison.Ordinal);
        if (isMarked && TypeOf(name) != Secret) throw new JsonException($"The member '{name}' contains a secret, but is not declared as one. {Allowed}");
        var plain = isMarked ? JsonElement.Parse(SecretJson.Reveal(value.GetRawText())) : value;
        return (TypeOf(name), plain.ValueKind) switch
        {
            (_, JsonValueKind.Undefined or JsonValueKind.Null) => IsOptional(name) ? null : throw new JsonException($"The member '{name}' is missing. {Allowed}"),
            (Secret, JsonValueKind.String) when plain.ValueEquals(SecretJson.Hidden) => throw new HiddenSecretException(),
            (Secret, JsonValueKind.String) => new JsonObject { [SecretJson.Member] = plain.GetString() },
            ("integer", JsonValueKind.Number) when plain.TryGetInt64(out _) => value,
            ("integer", JsonValueKind.Number) when WholeNumbers.Read(plain) is { } whole => whole,
            ("number", JsonValueKind.Number) when plain.TryGetDecimal(out _) => value,
            ("string", JsonValueKind.String) or ("boolean", JsonValueKind.True or JsonValueKind.False) => value,
            ("object", JsonValueKind.Object) or ("array", JsonValueKind.Array) => value,
            _ => throw new JsonException($"The member '{name}' has the wrong type. {Allowed}"),
        };
    }
}

using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Input;

/// <summary>The innermost object in which valid JSON does not match its type.</summary>
/// <param name="Value">The object, or what stands in its place.</param>
/// <param name="Type">What the object should be.</param>
/// <param name="Path">Its path, such as <c>$.events</c>.</param>
internal sealed record JsonMismatch(JsonElement Value, JsonTypeInfo Type, string Path)
{
    /// <summary>The deepest value on the path of the error.</summary>
    internal JsonElement Culprit { get; private init; }

    /// <summary>The member of <see cref="Type"/> whose value is or contains the culprit; null if that is the object itself.</summary>
    internal JsonPropertyInfo? Member { get; private init; }

    /// <summary>The member that has named <see cref="Type"/>, if that is a derived type.</summary>
    private string? Discriminator { get; init; }

    /// <summary>For messages: " in $.events", or nothing at the top level.</summary>
    internal string Within => Path == "$" ? "" : $" in {Path}";

    /// <summary>Follows the path of the serializer's exception through the value and its type.</summary>
    internal static JsonMismatch Find(JsonElement root, JsonTypeInfo rootType, string? errorPath)
    {
        var found = At(root, rootType, "$");
        var (value, type, path) = (root, found.Type, "$");
        while (FindChild(value, path, errorPath ?? "$") is { } child)
        {
            var member = type.Properties.FirstOrDefault(member => member.Name == child.Name);
            found = found with { Culprit = child.Value, Member = member ?? found.Member };

            // Only the converter knows the form of its value, and that can be a secret.
            if (member?.CustomConverter is not null || (member?.PropertyType ?? type.ElementType) is not { } childType) break;

            (value, type, path) = (child.Value, type.Options.GetTypeInfo(childType), child.Path);
            if (type.Kind == JsonTypeInfoKind.Object && value.ValueKind == JsonValueKind.Object)
            {
                found = At(value, type, path);
                type = found.Type;
            }
        }

        return found;
    }

    /// <summary>Returns the first member that the type does not have, or null.</summary>
    internal JsonProperty? FindUnknown()
    {
        foreach (var sent in Value.EnumerateObject())
        {
            if (Discriminator is not null && sent.NameEquals(Discriminator)) continue;
            if (!Type.Properties.Any(member => sent.NameEquals(member.Name))) return sent;
        }

        return null;
    }

    /// <summary>Returns the required members that are missing, in quotes.</summary>
    internal List<string> FindMissing()
    {
        var missing = Type.Properties.Where(member => member.IsRequired && !Value.TryGetProperty(member.Name, out _));
        return [.. missing.Select(member => $"'{member.Name}'")];
    }

    private static JsonMismatch At(JsonElement value, JsonTypeInfo declared, string path)
    {
        var derived = value.ValueKind == JsonValueKind.Object ? DerivedTypes.Find(value, declared) : null;
        return new JsonMismatch(value, derived is null ? declared : declared.Options.GetTypeInfo(derived), path)
        {
            Culprit = value,
            Discriminator = declared.PolymorphismOptions?.TypeDiscriminatorPropertyName,
        };
    }

    private static Child? FindChild(JsonElement parent, string path, string errorPath)
    {
        var children = parent.ValueKind switch
        {
            JsonValueKind.Array => parent.EnumerateArray().Select((item, index) => new Child(null, item, $"{path}[{index}]")),
            JsonValueKind.Object => parent.EnumerateObject().Select(member => ChildOf(member, path, errorPath)),
            _ => [],
        };
        return children.FirstOrDefault(child => errorPath.StartsWith(child.Path, StringComparison.Ordinal)
            && errorPath.AsSpan(child.Path.Length) is [] or ['.' or '[', ..]);
    }

    // The serializer puts names with special characters in brackets.
    private static Child ChildOf(JsonProperty member, string path, string errorPath)
    {
        var isQuoted = errorPath.AsSpan(path.Length).StartsWith('[');
        return new Child(member.Name, member.Value, isQuoted ? $"{path}['{member.Name}']" : $"{path}.{member.Name}");
    }

    private sealed record Child(string? Name, JsonElement Value, string Path);
}

using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Input;

/// <summary>Reads discriminators.</summary>
internal static class DerivedTypes
{
    /// <summary>Returns the derived type that an object names; null if it names none.</summary>
    internal static Type? Find(JsonElement value, JsonTypeInfo type)
    {
        if (type.PolymorphismOptions is not { } options) return null;
        if (!value.TryGetProperty(options.TypeDiscriminatorPropertyName, out var name)) return null;

        var derived = options.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == name.ToString()).DerivedType;
        return derived == type.Type ? null : derived;
    }
}

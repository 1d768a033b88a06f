using System.Collections.Concurrent;
using System.Text.Json;

namespace Actors;

/// <summary>Converts .NET names to the kebab case of JSON, URLs and the database: <c>RestockItem</c> becomes <c>restock-item</c>.</summary>
internal static class WireNames
{
    private static readonly ConcurrentDictionary<Enum, string> OfValues = new();

    /// <summary>The naming policy for serializers.</summary>
    public static JsonNamingPolicy Policy => JsonNamingPolicy.KebabCaseLower;

    /// <summary>The name of a command or event type.</summary>
    public static string Of(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return Policy.ConvertName(type.Name);
    }

    /// <summary>The name of an enum value: <c>ActorsErrorCode.LockHeld</c> becomes <c>lock-held</c>.</summary>
    public static string Of(Enum value)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (OfValues.TryGetValue(value, out var name)) return name;

        name = Policy.ConvertName(value.ToString());
        if (Enum.IsDefined(value.GetType(), value)) OfValues[value] = name;
        return name;
    }
}

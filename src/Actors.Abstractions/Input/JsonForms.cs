using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Input;

/// <summary>Says how a value is written in JSON, for a caller who may not use .NET.</summary>
internal static class JsonForms
{
    /// <summary>A collection can contain itself.</summary>
    private const int DepthMax = 3;

    private static readonly Dictionary<Type, string> Plain = new()
    {
        [typeof(bool)] = "true | false",
        [typeof(string)] = "string",
        [typeof(char)] = "string of one character",
        [typeof(byte[])] = "Base64 string",
        [typeof(sbyte)] = "8-bit integer",
        [typeof(short)] = "16-bit integer",
        [typeof(int)] = "32-bit integer",
        [typeof(long)] = "64-bit integer",
        [typeof(byte)] = $"integer from 0 to {byte.MaxValue}",
        [typeof(ushort)] = $"integer from 0 to {ushort.MaxValue}",
        [typeof(uint)] = $"integer from 0 to {uint.MaxValue}",
        [typeof(ulong)] = $"integer from 0 to {ulong.MaxValue}",
        [typeof(Half)] = "number from -65504 to 65504",
        [typeof(float)] = "number from -3.4e38 to 3.4e38",
        [typeof(double)] = "number",
        [typeof(decimal)] = "number",
        [typeof(DateOnly)] = "date such as 2027-03-04",
        [typeof(TimeOnly)] = "time such as 10:30:00",
        [typeof(DateTime)] = "date-time such as 2027-03-04T10:30:00Z",
        [typeof(DateTimeOffset)] = "date-time such as 2027-03-04T10:30:00Z",
        [typeof(TimeSpan)] = "duration such as 00:05:00 or 2.12:00:00",
        [typeof(Guid)] = "UUID such as 0f8fad5b-d9cb-469f-a165-70867728950e",
        [typeof(Uri)] = "URI such as https://example.com/a",
        [typeof(Version)] = "version such as 1.2.3",
        [typeof(JsonElement)] = "any value",
    };

    /// <summary>Returns null if only a converter of the application knows the form.</summary>
    internal static string? Of(JsonPropertyInfo member) => Of(member.PropertyType, member.Options, DepthMax);

    private static string? Of(Type declared, JsonSerializerOptions options, int depthLeft)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type.IsEnum) return string.Join(" | ", Enum.GetValues(type).Cast<Enum>().Select(WireNames.Of));
        if (Plain.TryGetValue(type, out var form)) return form;

        var info = options.GetTypeInfo(type);
        var item = depthLeft > 0 && info.ElementType is { } element ? Of(element, options, depthLeft - 1) : null;
        return info.Kind switch
        {
            JsonTypeInfoKind.Enumerable when item is not null => $"array of {item}",
            JsonTypeInfoKind.Enumerable => "array",
            JsonTypeInfoKind.Dictionary when item is not null => $"object with values of {item}",
            JsonTypeInfoKind.Dictionary or JsonTypeInfoKind.Object => "object",
            _ => null,
        };
    }
}

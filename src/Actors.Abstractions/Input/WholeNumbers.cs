using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Input;

/// <summary>
/// Reads <c>2.0</c> and <c>2e3</c> as integers, as JSON Schema does. It is no converter, because a converter would hide the type from
/// schemas, and would disable <c>[JsonNumberHandling]</c>.
/// </summary>
internal static class WholeNumbers
{
    // A larger number in this form was a floating-point number for its sender, who has rounded it.
    private const long ExactMax = (1L << 53) - 1;

    /// <summary>Deserializes JSON text. Only a text that fails is searched for such numbers.</summary>
    /// <exception cref="JsonException">The text is not valid JSON, or does not match the type.</exception>
    internal static object? Deserialize(string json, Type type, JsonSerializerOptions options)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type, options);
        }
        catch (JsonException) when (Rewrite(Encoding.UTF8.GetBytes(json), options.GetTypeInfo(type)) is { } rewritten)
        {
            return JsonSerializer.Deserialize(rewritten, type, options);
        }
    }

    /// <inheritdoc cref="Deserialize(string, Type, JsonSerializerOptions)"/>
    internal static T? Deserialize<T>(ReadOnlyMemory<byte> json, JsonSerializerOptions options)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json.Span, options);
        }
        catch (JsonException) when (Rewrite(json, options.GetTypeInfo(typeof(T))) is { } rewritten)
        {
            return JsonSerializer.Deserialize<T>(rewritten, options);
        }
    }

    /// <summary>Returns the value of a number that has a fraction or an exponent and is whole nevertheless; else null.</summary>
    internal static long? Read(JsonElement number)
    {
        var text = JsonMarshal.GetRawUtf8Value(number);
        if (!text.ContainsAny(".eE"u8)) return null;
        if (!long.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var whole)) return null;
        return whole is >= -ExactMax and <= ExactMax ? whole : null;
    }

    /// <summary>Returns the text with plain integers where the type has integers, or null if that changes nothing.</summary>
    private static byte[]? Rewrite(ReadOnlyMemory<byte> json, JsonTypeInfo type)
    {
        if (JsonInput.Strict.FindError(json) is not null) return null;

        using var document = JsonDocument.Parse(json);
        List<byte> rewritten = [];
        var copied = 0;
        foreach (var number in FindIntegers(document.RootElement, type))
        {
            if (Read(number) is not { } whole) continue;

            var text = JsonMarshal.GetRawUtf8Value(number);
            json.Span.Overlaps(text, out var start);
            rewritten.AddRange(json.Span[copied..start]);
            rewritten.AddRange(Encoding.ASCII.GetBytes(whole.ToString(CultureInfo.InvariantCulture)));
            copied = start + text.Length;
        }

        return copied == 0 ? null : [.. rewritten, .. json.Span[copied..]];
    }

    private static IEnumerable<JsonElement> FindIntegers(JsonElement value, JsonTypeInfo type)
    {
        if (Nullable.GetUnderlyingType(type.Type) is { } underlying) return FindIntegers(value, type.Options.GetTypeInfo(underlying));

        return value.ValueKind switch
        {
            JsonValueKind.Number when IsInteger(type.Type) => [value],
            JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Below(item, type.ElementType)),
            JsonValueKind.Object when DerivedTypes.Find(value, type) is { } derived => Below(value, derived),
            JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Below(member.Value, TypeOf(member))),
            _ => [],
        };

        IEnumerable<JsonElement> Below(JsonElement child, Type? childType)
            => childType is null ? [] : FindIntegers(child, type.Options.GetTypeInfo(childType));

        Type? TypeOf(JsonProperty sent)
            => type.Properties.FirstOrDefault(member => sent.NameEquals(member.Name))?.PropertyType ?? type.ElementType;
    }

    private static bool IsInteger(Type type) => !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;
}

using System.Buffers;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Input;

namespace Actors;

/// <summary>
/// The JSON of members with <see cref="SecretAttribute"/>: an object with one member, which has the value. So processes that do not know the type, such as
/// front ends, can hide it.
/// </summary>
public static class SecretJson
{
    /// <summary>What is shown instead of a secret.</summary>
    internal const string Hidden = "***";

    /// <summary>The name of the one member.</summary>
    internal const string Member = "$actors-secret";

    /// <summary>Whether a member has the attribute. In a positional record, the parameter has it.</summary>
    internal static bool IsSecret(JsonPropertyInfo member) => member is { AttributeProvider: MemberInfo { DeclaringType: { } type } declared }
        && (Attribute.IsDefined(declared, typeof(SecretAttribute))
            || type.GetConstructors().SelectMany(constructor => constructor.GetParameters()).Any(
                parameter => string.Equals(parameter.Name, declared.Name, StringComparison.OrdinalIgnoreCase) && parameter.IsDefined(typeof(SecretAttribute))));

    internal static bool IsMark(JsonElement value)
        => value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1 && value.TryGetProperty(Member, out _);

    internal static bool IsHidden(JsonElement value) => value.ValueKind == JsonValueKind.String && value.ValueEquals(Hidden);

    /// <summary>Returns JSON text with "***" instead of each secret.</summary>
    public static string Hide(string json) => Rewrite(json, hides: true);

    /// <summary>Returns JSON text with the values of all secrets, as a caller would send them.</summary>
    internal static string Reveal(string json) => Rewrite(json, hides: false);

    /// <summary>Writes a JSON value with "***" instead of each secret.</summary>
    internal static void WriteHidden(Utf8JsonWriter writer, JsonElement value) => Write(writer, value, hides: true);

    /// <summary>Reads a value. It may come from another build, in which other members are secret.</summary>
    /// <exception cref="JsonException">The text is not valid JSON, or does not match the type.</exception>
    internal static object? Read(string json, Type type, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(json);
        return ReadCurrent(StoredJson.Modernize(json, type, options is { IncludeFields: true }), type, options);
    }

    /// <summary>As <see cref="Read"/>, for a text that has no former names and needs no upgrade.</summary>
    internal static object? ReadCurrent(string json, Type type, JsonSerializerOptions options)
    {
        try
        {
            return WholeNumbers.Deserialize(json, type, options);
        }
        catch (JsonException) when (json.Contains(Member, StringComparison.Ordinal))
        {
            return WholeNumbers.Deserialize(Reveal(json), type, options);
        }
    }

    /// <summary>Marks the secrets of a caller's JSON text. It stays as it is if it has none, or does not match the type.</summary>
    internal static string MarkAs(Type? type, string json)
    {
        if (type is null) return json;
        try
        {
            var marked = JsonSerializer.Serialize(Read(json, type, ActorsJson.Stored), type, ActorsJson.Stored);
            return marked.Contains(Member, StringComparison.Ordinal) ? marked : json;
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            // The code that uses the value reports the mismatch.
            return json;
        }
    }

    /// <summary>A modifier of the serializer's metadata.</summary>
    internal static void Mark(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(IsSecret)) member.CustomConverter = new SecretConverterFactory(member.CustomConverter);
    }

    private static string Rewrite(string json, bool hides)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (!json.Contains(Member, StringComparison.Ordinal)) return json;
        var buffer = new ArrayBufferWriter<byte>(json.Length);
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = ActorsJson.Options.Encoder })) Write(writer, document.RootElement, hides);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter writer, JsonElement value, bool hides)
    {
        ArgumentNullException.ThrowIfNull(writer);
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array) || JsonMarshal.GetRawUtf8Value(value).IndexOf("$actors-secret"u8) < 0)
        {
            value.WriteTo(writer);
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (var item in value.EnumerateArray()) Write(writer, item, hides);
            writer.WriteEndArray();
        }
        else if (value.GetPropertyCount() == 1 && value.TryGetProperty(Member, out var secret))
        {
            if (hides) writer.WriteStringValue(Hidden);
            else Write(writer, secret, hides);
        }
        else
        {
            writer.WriteStartObject();
            foreach (var member in value.EnumerateObject())
            {
                writer.WritePropertyName(member.Name);

                // Earlier releases merged patches into the mark, so stored documents can have other members beside it.
                if (hides && member.NameEquals(Member)) writer.WriteStringValue(Hidden);
                else Write(writer, member.Value, hides);
            }

            writer.WriteEndObject();
        }
    }
}

/// <summary>The caller has sent back what was shown instead of a secret. It would overwrite the secret.</summary>
internal sealed class HiddenSecretException(string? path = null) : JsonException(
    $"'{SecretJson.Hidden}' stands for a secret that is not shown. Send the secret itself.",
    path,
    lineNumber: null,
    bytePositionInLine: null);

/// <summary>Creates the converters of secrets.</summary>
/// <param name="own">The member's own converter, if it has one.</param>
internal sealed class SecretConverterFactory(JsonConverter? own) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => true;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        if (own is not null) (options = new JsonSerializerOptions(options)).Converters.Insert(0, own);
        return (JsonConverter)Activator.CreateInstance(typeof(SecretConverter<>).MakeGenericType(typeToConvert), options)!;
    }
}

/// <summary>Writes a secret as an object with one member. Callers send the value as it is, so both forms can be read.</summary>
internal sealed class SecretConverter<T>(JsonSerializerOptions inner) : JsonConverter<T>
{
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String && reader.ValueTextEquals(SecretJson.Hidden)) throw new HiddenSecretException();
        var first = reader;
        var isMarked = reader.TokenType == JsonTokenType.StartObject && first.Read() && first.TokenType == JsonTokenType.PropertyName && first.ValueTextEquals(SecretJson.Member);
        if (!isMarked) return ReadValue(ref reader);
        reader.Read();
        reader.Read();
        var value = ReadValue(ref reader);
        reader.Read();
        return reader.TokenType == JsonTokenType.EndObject ? value : throw new JsonException();
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WritePropertyName(SecretJson.Member);
        JsonSerializer.Serialize(writer, value, inner);
        writer.WriteEndObject();
    }

    private T? ReadValue(ref Utf8JsonReader reader)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(ref reader, inner);
        }
        catch (JsonException exception) when (exception is not HiddenSecretException)
        {
            // Its path and message can have the keys of a secret dictionary. The outer reader adds the member's own path.
            throw new JsonException();
        }
    }
}

using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;

namespace Actors.Records;

/// <summary>
/// The JSON format of stored states and events. Unlike <see cref="ActorsJson"/> it accepts unknown and missing members, so that the
/// previous and the next version can read what this one wrote. It escapes only what JSON requires, and omits nulls in data that only
/// this product reads.
/// </summary>
internal static class StateJson
{
    internal static JsonSerializerOptions Options { get; } = Create();

    /// <summary>Reads users' states, which another build may have written.</summary>
    internal static StoredJson Checked { get; } = new(Options);

    private static JsonSerializerOptions Whole { get; } = new(Options) { DefaultIgnoreCondition = JsonIgnoreCondition.Never };

    internal static string Write<T>(T value) => JsonSerializer.Serialize(value, Options);

    /// <summary>
    /// Writes data that users defined or that others read. Includes nulls: a member may have another default value, and strict readers
    /// require it.
    /// </summary>
    internal static string WriteWhole(object value, Type type)
    {
        try
        {
            return JsonSerializer.Serialize(value, type, Whole);
        }
        catch (JsonException exception)
        {
            // The serializer's own message lists the names of all levels.
            throw new InvalidOperationException(
                $"A {type.Name} cannot be stored, because it contains itself or has too many levels. Use ids instead of references to other objects.", exception);
        }
    }

    internal static T Read<T>(string json) => (T?)SecretJson.ReadCurrent(json, typeof(T), Options)
        ?? throw new JsonException("The stored state is null.");

    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            AllowOutOfOrderMetadataProperties = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            MaxDepth = ActorsJson.DepthMax + 16,
            NumberHandling = JsonNumberHandling.Strict,
            PropertyNameCaseInsensitive = false,
            TypeInfoResolver = ActorsJson.Stored.TypeInfoResolver,
        };
        options.Converters.Add(ConverterRegistry.Loaded);
        options.Converters.Add(new JsonStringEnumConverter(WireNames.Policy, allowIntegerValues: false));
        options.MakeReadOnly();
        return options;
    }
}

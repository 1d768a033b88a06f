using System.Text.Json;
using System.Text.Json.Serialization;
using LabelSet = System.Collections.Immutable.ImmutableDictionary<string, string?>;

namespace Actors.Compatibility;

/// <summary>
/// Reads a single set of labels as a list of one, as 0.1.0 did. It is not an attribute of the member, because the OpenAPI document would
/// then lose the member's schema.
/// </summary>
internal sealed class LabelSetsConverter : JsonConverter<IReadOnlyList<LabelSet>>
{
    public override IReadOnlyList<LabelSet>? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            if (reader.TokenType == JsonTokenType.StartObject) return [JsonSerializer.Deserialize<LabelSet>(ref reader, options)!];
            return JsonSerializer.Deserialize<LabelSet[]>(ref reader, options);
        }
        catch (JsonException exception)
        {
            // Its path begins at the labels. An exception without a path gets that of the member.
            throw new JsonException(null, exception);
        }
    }

    public override void Write(Utf8JsonWriter writer, IReadOnlyList<LabelSet> value, JsonSerializerOptions options)
        => JsonSerializer.Serialize(writer, value.ToArray(), options);
}

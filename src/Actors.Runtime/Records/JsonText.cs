using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Records;

/// <summary>JSON text that is stored as JSON and not as a string.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct JsonText(string Text)
{
    private sealed class Converter : JsonConverter<JsonText>
    {
        public override JsonText Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            using var document = JsonDocument.ParseValue(ref reader);
            return new JsonText(document.RootElement.GetRawText());
        }

        public override void Write(Utf8JsonWriter writer, JsonText value, JsonSerializerOptions options)
            => writer.WriteRawValue(value.Text);
    }
}

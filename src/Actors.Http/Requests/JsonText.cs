using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Requests;

/// <summary>A user's JSON value in a reply. A parsed value can be six times as large, so it is parsed only while it is written.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct JsonText(string Json)
{
    private sealed class Converter : JsonConverter<JsonText>
    {
        // A document is one level deeper than it was in its request.
        private static readonly JsonDocumentOptions Options = new() { MaxDepth = ActorsJson.DepthMax + 1 };

        public override JsonText Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => new(JsonElement.ParseValue(ref reader).GetRawText());

        public override void Write(Utf8JsonWriter writer, JsonText value, JsonSerializerOptions options)
        {
            using var document = JsonDocument.Parse(value.Json, Options);
            SecretJson.WriteHidden(writer, document.RootElement);
        }
    }
}

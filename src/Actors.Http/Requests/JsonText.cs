using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Requests;

/// <summary>A user's JSON value in a reply. Parsing can take 16 times its size, so it is parsed only to hide secrets.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct JsonText(string Json)
{
    private sealed class Converter : JsonConverter<JsonText>
    {
        public override JsonText Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => new(JsonElement.ParseValue(ref reader).GetRawText());

        public override void Write(Utf8JsonWriter writer, JsonText value, JsonSerializerOptions options)
            => writer.WriteRawValue(SecretJson.Hide(value.Json), skipInputValidation: true);
    }
}

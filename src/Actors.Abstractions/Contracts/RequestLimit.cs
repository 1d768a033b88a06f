using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Contracts;

/// <summary>Refuses a command, an input or a signal that no record could take, before its text fills the heap.</summary>
internal static class RequestLimit
{
    /// <summary>Twice the size of a state, so that every state fits into a command.</summary>
    internal const int BytesMax = 2 * 1024 * 1024;

    /// <summary>Writes as <see cref="ActorsJson.Stored"/> does.</summary>
    internal static JsonSerializerOptions Tolerant { get; } = Bound(ActorsJson.Stored);

    /// <summary>Writes as <see cref="ActorsJson.Options"/> does.</summary>
    internal static JsonSerializerOptions Strict { get; } = Bound(ActorsJson.Options);

    /// <exception cref="ActorsException">The text would exceed the limit.</exception>
    internal static string Write(object request, JsonSerializerOptions options)
    {
        using var text = new BoundedStream();
        JsonSerializer.Serialize(text, request, request.GetType(), options);
        return Encoding.UTF8.GetString(text.GetBuffer().AsSpan(0, (int)text.Length));
    }

    /// <summary>Returns a caller's own text.</summary>
    /// <exception cref="ActorsException">It exceeds the limit.</exception>
    internal static string Require(string json)
        => json is not null && RequestJson.Exceeds(json, BytesMax) ? throw TooLarge() : json!;

    private static ActorsException TooLarge() => new(new Refusal(
        ActorsErrorCode.TooLarge,
        $"The command, input or signal has more than {BytesMax} bytes of JSON. Nothing was sent. Store large data elsewhere, and pass its id.")
        .With("bytesMax", BytesMax));

    private static JsonSerializerOptions Bound(JsonSerializerOptions plain)
    {
        var options = new JsonSerializerOptions(plain) { Converters = { new BoundedStringConverter() } };
        options.MakeReadOnly();
        return options;
    }

    private sealed class BoundedStream : MemoryStream
    {
        // A derived stream gets spans through this method too.
        public override void Write(byte[] buffer, int offset, int count)
        {
            if (Length + count > BytesMax) throw TooLarge();
            base.Write(buffer, offset, count);
        }
    }

    /// <summary>The serializer rents twelve bytes for each character of a string that it escapes, before it writes any.</summary>
    private sealed class BoundedStringConverter : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
            => writer.WriteStringValue(value.Length > BytesMax ? throw TooLarge() : value);
    }
}

using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Actors.Entities.Documents;

/// <summary>A document has no type that says what is secret, so its stored value says it for the next one.</summary>
internal static class DocumentSecrets
{
    internal static HandlerRefusal WrittenBack { get; } = DocumentRules.Invalid(KeptSecrets.Explain("one in this document"));

    /// <summary>
    /// Keeps each secret that is still hidden, and marks each string or number that replaces one. Returns null if the caller has moved a
    /// hidden secret.
    /// </summary>
    internal static JsonElement? Protect(JsonElement stored, JsonElement next)
    {
        if (stored.ValueKind == JsonValueKind.Undefined) return next;
        if (JsonMarshal.GetRawUtf8Value(stored).IndexOf("$actors-secret"u8) < 0) return next;

        // TryWrite refuses what is unmatched, but allows a "***" that was no secret to move within its list.
        next = KeptSecrets.Restore(stored, next, out _);
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            if (!TryWrite(writer, SecretPlace.Of(stored), next)) return null;
        }

        return JsonElement.Parse(buffer.WrittenSpan);
    }

    private static bool TryWrite(Utf8JsonWriter writer, SecretPlace stored, JsonElement next)
    {
        if (next.ValueKind == JsonValueKind.Object) return TryWriteObject(writer, stored, next);
        if (next.ValueKind == JsonValueKind.Array) return TryWriteArray(writer, stored, next);

        // Not only in the place of a secret: the caller may have moved it.
        if (SecretJson.IsHidden(next) && (stored.HasSecret || !stored.Shows(next))) return false;
        if (stored.HasSecret && !stored.Shows(next) && next.ValueKind is JsonValueKind.String or JsonValueKind.Number)
        {
            writer.WriteStartObject();
            writer.WritePropertyName(SecretJson.Member);
            next.WriteTo(writer);
            writer.WriteEndObject();
        }
        else
        {
            next.WriteTo(writer);
        }

        return true;
    }

    private static bool TryWriteObject(Utf8JsonWriter writer, SecretPlace stored, JsonElement next)
    {
        writer.WriteStartObject();
        foreach (var member in next.EnumerateObject())
        {
            writer.WritePropertyName(member.Name);
            if (!TryWrite(writer, stored.Member(member.Name), member.Value)) return false;
        }

        writer.WriteEndObject();
        return true;
    }

    private static bool TryWriteArray(Utf8JsonWriter writer, SecretPlace stored, JsonElement next)
    {
        writer.WriteStartArray();
        foreach (var item in next.EnumerateArray())
        {
            if (!TryWrite(writer, stored, item)) return false;
        }

        writer.WriteEndArray();
        return true;
    }
}

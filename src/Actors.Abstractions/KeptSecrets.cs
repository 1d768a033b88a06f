using System.Buffers;
using System.Text.Json;

namespace Actors;

/// <summary>Puts stored secrets back into JSON that a caller has read, edited and sent back with "***" in their places.</summary>
internal sealed class KeptSecrets
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private readonly Utf8JsonWriter _writer;
    private string? _unmatched;

    private KeptSecrets(Utf8JsonWriter writer) => _writer = writer;

    /// <summary>Returns the edited value with the stored secrets, which stay marked.</summary>
    /// <param name="stored">The stored value.</param>
    /// <param name="edited">The caller's value.</param>
    /// <param name="unmatched">The path of the first "***" that stands for nothing in the stored value, and is left as it is.</param>
    internal static JsonElement Restore(JsonElement stored, JsonElement edited, out string? unmatched)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = ActorsJson.Options.Encoder }))
        {
            var kept = new KeptSecrets(writer);
            kept.Write(stored, edited, "$");
            unmatched = kept._unmatched;
        }

        return JsonElement.Parse(buffer.WrittenSpan, AnyDepth);
    }

    internal static string Explain(string where) => $"'{SecretJson.Hidden}' stands for a secret that is not shown, and {where} matches "
        + "no stored one. Leave it in its place, keep the order of a list, and edit one of its items at a time. Or send the secret itself.";

    private static JsonElement Shown(JsonElement value) => JsonElement.Parse(SecretJson.Hide(value.GetRawText()), AnyDepth);

    /// <summary>Returns for each edited item the stored one that it certainly is, or an undefined value.</summary>
    private static JsonElement[] Pair(JsonElement[] stored, JsonElement[] edited)
    {
        var shown = Array.ConvertAll(stored, Shown);
        var isUnchanged = edited.Select((item, index) => index < shown.Length && JsonElement.DeepEquals(Shown(item), shown[index]))
            .ToArray();

        // A new order changes at least two places. A changed item that looks like another one can be a copy of that.
        var changed = edited.Where((_, index) => !isUnchanged[index]).Select(Shown).ToList();
        var isOneEdit = changed is [var only] && !shown.Any(item => JsonElement.DeepEquals(item, only));
        if (stored.Length == edited.Length && (changed.Count == 0 || isOneEdit)) return stored;

        // Of items that look the same, any one can have been removed, or have moved to this place.
        var looks = shown.CountBy(item => item.GetRawText()).ToDictionary();
        return [.. isUnchanged.Select((same, index) => same && looks[shown[index].GetRawText()] == 1 ? stored[index] : default)];
    }

    private void Write(JsonElement stored, JsonElement edited, string path)
    {
        if (SecretJson.IsHidden(edited) && SecretJson.IsMark(stored))
        {
            stored.WriteTo(_writer);
            return;
        }

        // What is inside a secret was never shown.
        if (SecretJson.IsMark(stored)) stored = default;
        if (SecretJson.IsHidden(edited) && !SecretJson.IsHidden(stored)) _unmatched ??= path;
        if (edited.ValueKind == JsonValueKind.Object) WriteObject(stored, edited, path);
        else if (edited.ValueKind == JsonValueKind.Array) WriteArray(stored, edited, path);
        else edited.WriteTo(_writer);
    }

    private void WriteObject(JsonElement stored, JsonElement edited, string path)
    {
        Dictionary<string, JsonElement> before = [];
        if (stored.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in stored.EnumerateObject()) before[member.Name] = member.Value;
        }

        _writer.WriteStartObject();
        foreach (var member in edited.EnumerateObject())
        {
            _writer.WritePropertyName(member.Name);
            Write(before.GetValueOrDefault(member.Name), member.Value, $"{path}.{member.Name}");
        }

        _writer.WriteEndObject();
    }

    private void WriteArray(JsonElement stored, JsonElement edited, string path)
    {
        if (!edited.GetRawText().Contains(SecretJson.Hidden, StringComparison.Ordinal))
        {
            edited.WriteTo(_writer);
            return;
        }

        JsonElement[] items = [.. edited.EnumerateArray()];
        var before = Pair(stored.ValueKind == JsonValueKind.Array ? [.. stored.EnumerateArray()] : [], items);
        _writer.WriteStartArray();
        for (var index = 0; index < items.Length; index++) Write(before[index], items[index], $"{path}[{index}]");
        _writer.WriteEndArray();
    }
}

using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Actors.Configuration;

/// <summary>Turns a document into the keys and values that the same JSON has in <c>appsettings.json</c>.</summary>
internal sealed class DocumentSettings
{
    // Each key repeats the names of its parents, so without limits a document of 1 MiB could take gigabytes.
    private const int CountMax = 10_000;
    private const int KeyLengthMax = 1_024;

    private readonly Dictionary<string, string?> _settings = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _lists = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _scalars = new(StringComparer.OrdinalIgnoreCase);

    internal IReadOnlyDictionary<string, string?> Values => _settings;

    /// <summary>The keys whose value is a list.</summary>
    internal IReadOnlySet<string> Lists => _lists;

    /// <summary>The keys whose value is a string, a number, a Boolean or null.</summary>
    internal IReadOnlySet<string> Scalars => _scalars;

    /// <exception cref="FormatException">The document is invalid. The message has no value of the document.</exception>
    internal static DocumentSettings Read(string json, string? section)
    {
        using var document = JsonDocument.Parse(json);
        var (root, isSecret) = Reveal(document.RootElement, isSecret: false);
        if (root.ValueKind != JsonValueKind.Object) throw new FormatException("It is not a JSON object. Put an object with the settings.");

        var reader = new DocumentSettings();
        foreach (var member in root.EnumerateObject()) reader.Visit(Combine(section, member.Name), member.Value, isSecret);
        return reader;
    }

    private static (JsonElement Value, bool IsSecret) Reveal(JsonElement value, bool isSecret)
        => SecretJson.IsMark(value) ? Reveal(value.GetProperty(SecretJson.Member), isSecret: true) : (value, isSecret);

    private static string Combine(string? parent, string name) => parent is null ? name : ConfigurationPath.Combine(parent, name);

    private void Visit(string key, JsonElement marked, bool isKeySecret)
    {
        if (key.Length > KeyLengthMax) throw new FormatException($"A key has more than {KeyLengthMax} characters. Use shorter names.");
        var (value, isSecret) = Reveal(marked, isKeySecret);
        if (value.ValueKind == JsonValueKind.Array) _lists.Add(key);
        else if (value.ValueKind != JsonValueKind.Object) _scalars.Add(key);

        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.GetPropertyCount() > 0:
                foreach (var member in value.EnumerateObject()) Visit(Combine(key, member.Name), member.Value, isSecret);
                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                foreach (var (index, item) in value.EnumerateArray().Index())
                {
                    Visit(Combine(key, index.ToString(CultureInfo.InvariantCulture)), item, isSecret);
                }

                break;
            case JsonValueKind.Object or JsonValueKind.Null:
                Add(key, null, isKeySecret);
                break;
            case JsonValueKind.Array:
                Add(key, "", isKeySecret);
                break;
            default:
                Add(key, value.ToString(), isKeySecret);
                break;
        }
    }

    private void Add(string key, string? value, bool isKeySecret)
    {
        if (HostSettings.Find(key) is { } section)
        {
            throw new FormatException($"It sets '{section}', which configures the host. Move that to the host's own settings.");
        }

        if (_settings.Count == CountMax) throw new FormatException($"It has more than {CountMax} settings. Use several documents.");
        if (_settings.TryAdd(key, value)) return;

        var shown = isKeySecret ? "A key inside a secret" : $"The key '{JsonEncodedText.Encode(key)}'";
        throw new FormatException($"{shown} occurs twice. Keys ignore case, and ':' in a name separates sections. Remove one of them.");
    }
}

using System.Text.Json.Nodes;

namespace Actors.Testing.Contracts;

/// <summary>Makes up values that the recorded types could have stored, to see what an upgrade function does with them.</summary>
internal sealed class ContractSamples(Contract recorded)
{
    private readonly HashSet<string> _open = [];

    internal JsonNode? Of(string name)
    {
        name = name.TrimEnd('?');
        if (Contract.SplitCollection(name) is var (item, key)) return Wrap(Of(item), key);
        if (!recorded.Types.TryGetValue(name, out var type)) return OfValue(name);
        if (type.Values is { } values) return values.FirstOrDefault();
        if (!_open.Add(name)) return null;

        var sample = OfObject(type);
        _open.Remove(name);
        return sample;
    }

    internal JsonObject OfObject(TypeContract type)
        => new((type.Members ?? []).Select(member => KeyValuePair.Create(member.Key, Of(member.Value))));

    /// <summary>Returns a list with one item, or a dictionary if there is a type of keys.</summary>
    internal JsonNode Wrap(JsonNode? item, string key)
        => key.Length == 0 ? new JsonArray(item) : new JsonObject { [Of(key)?.ToString() ?? "1"] = item };

    // Parsed like a stored text, so that a number can be read as any numeric type.
    private static JsonNode? OfValue(string name) => JsonNode.Parse(name switch
    {
        "bool" => "true",
        "string" or "char" or "Uri" => "\"1\"",
        "bytes" => "\"AQ==\"",
        "Guid" => $"\"{Guid.AllBitsSet}\"",
        "DateTime" or "DateTimeOffset" => "\"2001-01-01T00:00:00Z\"",
        "DateOnly" => "\"2001-01-01\"",
        "TimeSpan" or "TimeOnly" => "\"01:00:00\"",
        _ => "1",
    });
}

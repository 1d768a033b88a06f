using System.Text.Json;

namespace Actors.Sagas.Targets;

/// <summary>
/// Writes a JSON object as a form. Nested members are named "a[b]", the values of an array repeat its name, and null is left out.
/// Names are not interpreted, so a member of the form itself can have any field name, such as "a[b][]".
/// </summary>
internal static class FormBody
{
    internal static FormUrlEncodedContent Create(string json)
        => new(JsonElement.Parse(json).EnumerateObject().SelectMany(member => Fields(member.Name, member.Value)));

    private static IEnumerable<KeyValuePair<string, string>> Fields(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Fields($"{name}[{member.Name}]", member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, i) => Fields(IsNested(item) ? $"{name}[{i}]" : name, item)),
        JsonValueKind.Null => [],
        JsonValueKind.String => [new(name, value.GetString()!)],
        _ => [new(name, value.GetRawText())],
    };

    private static bool IsNested(JsonElement value) => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
}

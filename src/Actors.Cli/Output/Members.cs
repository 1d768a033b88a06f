using System.Text.Json.Nodes;

namespace Actors.Cli.Output;

/// <summary>
/// Reads members of an answer by paths such as <c>holders.owner</c>. A path through a list leads to one value for each item,
/// unless it continues with <c>0</c> for the first one.
/// </summary>
internal static class Members
{
    internal static IEnumerable<JsonNode> Of(JsonNode? node, string path)
    {
        var dot = path.IndexOf('.', StringComparison.Ordinal);
        var (name, rest) = dot < 0 ? (path, "") : (path[..dot], path[(dot + 1)..]);
        return node switch
        {
            JsonArray and [{ } first, ..] when name == "0" => rest.Length > 0 ? Of(first, rest) : [first],
            JsonArray items => items.SelectMany(item => Of(item, path)),
            JsonObject thing when thing[name] is { } member => rest.Length > 0 ? Of(member, rest) : [member],
            _ => [],
        };
    }
}

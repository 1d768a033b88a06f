using System.Text.Json.Nodes;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Reads parts of Kubernetes objects by paths such as <c>spec/nodeName</c>.</summary>
internal static class JsonPaths
{
    public static JsonNode? At(this JsonNode node, string path)
        => path.Split('/').Aggregate((JsonNode?)node, (parent, name) => parent?[name]);

    public static string Text(this JsonNode node, string path)
        => node.At(path)?.ToString() ?? throw new InvalidDataException($"'{path}' is missing in {node}");

    public static List<JsonNode> Items(this JsonNode node, string path) => [.. node.At(path)?.AsArray().OfType<JsonNode>() ?? []];
}

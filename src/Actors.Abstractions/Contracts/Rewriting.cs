using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>Finds out what the next write of a state would change, by reading a part of it and writing that again.</summary>
internal static class Rewriting
{
    /// <summary>Returns a value as this build would write it; null if it cannot be read or written.</summary>
    internal static JsonNode? TryRewrite(JsonNode stored, JsonShape shape)
    {
        try
        {
            var options = OptionsOf(shape);
            return JsonSerializer.SerializeToNode(stored.Deserialize(shape.Type, options), shape.Type, options);
        }
        catch (Exception)
        {
            // The type's own code can throw anything. The real read or write reports it, and nothing is lost by one that fails.
            return null;
        }
    }

    /// <summary>Returns null if the value cannot be written.</summary>
    internal static string? TryWrite(object? value, Type type, JsonSerializerOptions options)
    {
        try
        {
            return JsonSerializer.Serialize(value, type, options);
        }
        catch (Exception)
        {
            // A computed member can throw for the state of an earlier build, which a handler may still repair.
            return null;
        }
    }

    /// <summary>Returns a set or a dictionary of an object whose own comparer merges stored keys; null if there is none.</summary>
    internal static MemberShape? FindMerged(JsonObject stored, JsonShape declared, JsonShape shape)
    {
        var keyed = shape.Members.Where(member => member is { Shape.IsKeyed: true, Get: not null } && CountOf(member) > 1).ToList();
        if (keyed.Count == 0) return null;
        try
        {
            var owner = stored.Deserialize(declared.Type, OptionsOf(declared))!;
            return keyed.Find(member => member.Get!(owner) is IEnumerable restored && HasMerged(member, restored));
        }
        catch (Exception)
        {
            // As above.
            return null;
        }

        // An accessor that leaves entries out on purpose has no comparer.
        bool HasMerged(MemberShape member, IEnumerable restored)
            => CollectionComparers.Describe(restored).Length > 0 && restored.Cast<object?>().Count() < CountOf(member);

        int CountOf(MemberShape member) => SecretNodes.Open(stored[member.Name]) switch
        {
            JsonArray items => CountDistinct(items),
            JsonObject entries => entries.Count,
            _ => 0,
        };
    }

    internal static int CountDistinct(JsonArray items) => items.DistinctBy(item => item?.ToJsonString()).Count();

    private static JsonSerializerOptions OptionsOf(JsonShape shape) => shape.WithFields ? SagaJson.StoredWithFields : ActorsJson.Stored;
}

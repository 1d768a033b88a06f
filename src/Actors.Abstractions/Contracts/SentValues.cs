using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>Compares the text of a signal or a result with its type, which may not restore all of it.</summary>
internal static class SentValues
{
    /// <summary>Returns a value as this build would write it; null if reading it as the type would lose anything.</summary>
    internal delegate JsonNode? Respell(JsonNode value, Type type);

    /// <summary>Says where the first object lacks its fields; null if none does.</summary>
    internal static string? FindMissingFields(JsonNode? sent, JsonShape declared, string path)
    {
        switch (SecretNodes.Open(sent), declared.Kind)
        {
            case (JsonObject members, JsonTypeInfoKind.Object):
                var shape = declared.ShapeOf(members);
                if (shape.FindMissingFields(members) is [_, ..] missing) return $"The value at '{path}' lacks '{missing[0]}'.";
                var parts = shape.Members.Where(member => member.Shape is not null);
                return First(parts.Select(member => FindMissingFields(members[member.Name], member.Shape!, $"{path}.{member.Name}")));
            case (JsonObject entries, JsonTypeInfoKind.Dictionary):
                // A key can be a secret.
                return First(entries.Select(entry => FindMissingFields(entry.Value, declared.Item, $"{path}.*")));
            case (JsonArray items, JsonTypeInfoKind.Enumerable):
                return First(items.Select((item, index) => FindMissingFields(item, declared.Item, $"{path}[{index}]")));
            default:
                return null;
        }

        static string? First(IEnumerable<string?> findings) => findings.FirstOrDefault(finding => finding is not null);
    }

    /// <summary>
    /// Removes the defaults that a value has got by being read and written again: fields that were not sent are removed, and members that
    /// the type cannot set get what was sent. Returns whether that has changed <paramref name="written"/>.
    /// </summary>
    internal static bool Keep(JsonNode? sent, JsonNode? written, JsonShape shape)
    {
        var hasChanged = false;
        foreach (var pair in PairObjects(sent, written, shape).ToList()) hasChanged |= KeepMembers(pair.Sent, pair.Written, pair.Shape);
        return hasChanged;
    }

    /// <summary>Explains the first member to which reading has given another value than was stored; null if there is none.</summary>
    internal static string? ExplainUnrestored(JsonNode? stored, JsonNode? restored, JsonShape shape, Respell respell)
    {
        var lost =
            from pair in PairObjects(stored, restored, shape)
            from member in pair.Shape.MaybeUnrestored
            where pair.Sent.ContainsKey(member.Name)
            where !IsSame(SecretNodes.Open(pair.Sent[member.Name]), SecretNodes.Open(pair.Written[member.Name]), member.Type, respell)
            select $"'{member.CodeName}' of {pair.Shape.Name} {ExplainDifference(member)}";
        return lost.FirstOrDefault();
    }

    private static string ExplainDifference(MemberShape member) => member.IsPopulated
        ? "is populated, and gets another value than was stored. Remove Populate from it or its type, and give it 'init'."
        : "has no setter that restores it, and gets another value than was stored. "
            + "Give it 'init', or [JsonIgnore] if no step needs it or it depends on the clock.";

    private static bool IsSame(JsonNode? stored, JsonNode? restored, Type type, Respell respell)
    {
        if (JsonNode.DeepEquals(stored, restored)) return true;

        // A response can spell a value in another way, such as a date.
        var respelled = stored is null ? null : respell(stored, type);
        return respelled is not null && JsonNode.DeepEquals(respelled, restored);
    }

    /// <summary>Returns each object of a text together with the one that reading and writing it has made of it.</summary>
    private static IEnumerable<ObjectPair> PairObjects(JsonNode? sent, JsonNode? written, JsonShape declared)
    {
        switch (SecretNodes.Open(sent), SecretNodes.Open(written), declared.Kind)
        {
            case (JsonObject from, JsonObject to, JsonTypeInfoKind.Object):
                var shape = declared.ShapeOf(to);
                var parts = shape.Members.Where(member => member.Shape is not null);
                var inner = parts.SelectMany(member => PairObjects(from[member.Name], to[member.Name], member.Shape!));
                return inner.Prepend(new ObjectPair(from, to, shape));
            case (JsonObject from, JsonObject to, JsonTypeInfoKind.Dictionary):
                return to.SelectMany(entry => PairObjects(from[entry.Key], entry.Value, declared.Item));
            case (JsonArray from, JsonArray to, JsonTypeInfoKind.Enumerable):
                return from.Zip(to).SelectMany(item => PairObjects(item.First, item.Second, declared.Item));
            default:
                return [];
        }
    }

    private static bool KeepMembers(JsonObject sent, JsonObject written, JsonShape shape)
    {
        var hasChanged = false;
        foreach (var name in shape.FindMissingFields(sent)) hasChanged |= written.Remove(name);
        foreach (var member in shape.Members)
        {
            if (!member.IsComputed && !member.IsPopulated) continue;
            if (!sent.TryGetPropertyValue(member.Name, out var value)) continue;
            if (JsonNode.DeepEquals(SecretNodes.Open(value), SecretNodes.Open(written[member.Name]))) continue;

            // The serializer has not marked the secrets inside this value, so all of it is hidden if it can have one.
            var isSecret = member.IsSecret || JsonShape.Of(member.Type, withFields: true).MayHaveSecrets;
            written[member.Name] = isSecret && value is not null ? SecretNodes.Mark(SecretNodes.Open(value)) : value?.DeepClone();
            hasChanged = true;
        }

        return hasChanged;
    }

    private sealed record ObjectPair(JsonObject Sent, JsonObject Written, JsonShape Shape);
}

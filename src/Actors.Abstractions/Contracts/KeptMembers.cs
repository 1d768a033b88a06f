using System.Text.Json.Nodes;

namespace Actors.Contracts;

/// <summary>The stored members that this build does not know, in one object and the objects below it. Immutable.</summary>
/// <param name="Own">The unknown members of the object.</param>
/// <param name="Below">Those of its members' objects, or of its values if it is a dictionary.</param>
internal sealed record KeptMembers(IReadOnlyDictionary<string, JsonNode?> Own, IReadOnlyDictionary<string, KeptMembers> Below)
{
    /// <summary>The member that names the object's derived type, and its value; null if its type is not polymorphic.</summary>
    internal (string Name, string? Value)? Discriminator { get; init; }

    /// <summary>Whether this build writes the object inside the mark of a secret.</summary>
    internal bool IsMarked { get; init; }

    /// <summary>
    /// Adds the members to a value that this build has written. Members end with their object: when it has become null, has left its
    /// dictionary, or was replaced by one of another type. Returns those that are still kept.
    /// </summary>
    internal KeptMembers? AddTo(JsonNode? written)
    {
        var value = IsMarked ? SecretNodes.Open(written) : written;
        if (value is not JsonObject target) return null;
        if (Discriminator is { } kind && target[kind.Name]?.ToString() != kind.Value) return null;

        foreach (var (name, own) in Own) target.TryAdd(name, own?.DeepClone());
        var below = new Dictionary<string, KeptMembers>();
        foreach (var (name, kept) in Below)
        {
            if (kept.AddTo(target[name]) is { } left) below.Add(name, left);
        }

        return Own.Count + below.Count == 0 ? null : this with { Below = below };
    }
}

using System.Text.Json;

namespace Actors.Entities.Documents;

/// <summary>
/// What a stored document has at one path of member names. All items of an array share a path, because callers reorder them.
/// </summary>
internal sealed class SecretPlace
{
    private static readonly SecretPlace Empty = new();

    private readonly Dictionary<string, SecretPlace> _members = [];
    private readonly HashSet<(JsonValueKind Kind, string Text)> _shown = [];

    internal bool HasSecret { get; private set; }

    internal static SecretPlace Of(JsonElement document)
    {
        var root = new SecretPlace();
        root.Add(document);
        return root;
    }

    internal SecretPlace Member(string name) => _members.GetValueOrDefault(name, Empty);

    /// <summary>Whether the value is stored here already, and not as a secret.</summary>
    internal bool Shows(JsonElement value) => _shown.Contains((value.ValueKind, value.ToString()));

    private void Add(JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray()) Add(item);
                break;
            case JsonValueKind.Object:
                HasSecret |= SecretJson.IsMark(value);
                foreach (var member in value.EnumerateObject()) AddMember(member);
                break;
            default:
                _shown.Add((value.ValueKind, value.ToString()));
                break;
        }
    }

    private void AddMember(JsonProperty member)
    {
        if (!_members.TryGetValue(member.Name, out var place)) _members[member.Name] = place = new SecretPlace();
        place.Add(member.Value);
    }
}

using System.Text.Json.Nodes;

namespace Actors.Contracts;

/// <summary>The marks of <see cref="SecretJson"/> in trees of JSON nodes.</summary>
internal static class SecretNodes
{
    internal static bool IsMark(JsonNode? node) => node is JsonObject { Count: 1 } mark && mark.ContainsKey(SecretJson.Member);

    /// <summary>Returns the value of a secret, and any other node itself.</summary>
    internal static JsonNode? Open(JsonNode? node) => IsMark(node) ? node![SecretJson.Member] : node;

    /// <summary>Lets a function change an object as if it had no marks. The members that it leaves alone keep theirs.</summary>
    internal static void ChangeRevealed(JsonObject target, Action<JsonObject> change)
    {
        var marked = target.Where(member => HasMark(member.Value)).ToList();
        foreach (var (name, value) in marked) target[name] = Reveal(value);
        change(target);
        foreach (var (name, value) in marked)
        {
            if (!target.TryGetPropertyValue(name, out var changed)) continue;
            if (JsonNode.DeepEquals(changed, Reveal(value))) target[name] = value;
            else if (IsMark(value)) target[name] = new JsonObject { [SecretJson.Member] = changed?.DeepClone() };
        }
    }

    private static bool HasMark(JsonNode? node) => node switch
    {
        JsonObject members => IsMark(members) || members.Any(member => HasMark(member.Value)),
        JsonArray items => items.Any(HasMark),
        _ => false,
    };

    private static JsonNode? Reveal(JsonNode? node) => node switch
    {
        JsonObject when IsMark(node) => Reveal(Open(node)),
        JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Reveal(member.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Reveal)]),
        _ => node?.DeepClone(),
    };
}

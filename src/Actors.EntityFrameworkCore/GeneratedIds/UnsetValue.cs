using System.Text.Json;
using System.Text.RegularExpressions;

namespace Actors.EntityFrameworkCore;

/// <summary>A value in a message or a result that looks like an id which was read too early: it has a 0 or an empty GUID.</summary>
/// <param name="Place">Where it is.</param>
/// <param name="Name">The name of its member, without separators. Empty if it has none.</param>
/// <param name="Text">The value.</param>
internal sealed partial record UnsetValue(ValuePlace Place, string Name, string Text)
{
    /// <summary>Matches a 0 that is no part of a number, a word or a time, or an empty GUID.</summary>
    internal const string Pattern = @"(?<![a-zA-Z0-9.])(0{8}(-?0{4}){3}-?0{12}|0)(?![a-zA-Z0-9:]|\.\d)";

    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = 1000 };

    /// <summary>Whether the value is nothing but an unset id.</summary>
    internal bool IsWhole => Text == "0" || IsEmptyGuid;

    internal bool IsEmptyGuid => Guid.TryParse(Text, out var id) && id == Guid.Empty;

    /// <summary>Whether its JSON has members that are named like ids. Then one that is only named like a row is no id.</summary>
    internal bool HasNamedIdsBeside { get; private init; }

    /// <summary>Whether it is a member of the message or the result itself, and not of an object in it.</summary>
    internal bool IsOuter { get; private init; }

    /// <summary>Names the value in a sentence. It shows no text, which can be a secret.</summary>
    internal string Description => Place switch
    {
        ValuePlace.OwnId or ValuePlace.EntityId => "its id",
        _ when Name.Length > 0 => $"its member '{Name}'",
        _ => "a value",
    };

    /// <summary>Whether a name is like "id", "orderId", "order_id" or "orderIds". "paid" is not.</summary>
    internal bool IsNamedLikeId { get; private init; }

    internal static List<UnsetValue> FindIn(OutboxMessage message)
    {
        var found = FindInJson(message.JobInput ?? message.Content.Body);
        if (message.Tags is { } tags) found.AddRange(FindInJson(tags));
        if (message.HasGeneratedId || !Unset().IsMatch(message.Key)) return found;

        var place = message.Type == MessageType.Command ? ValuePlace.EntityId : ValuePlace.OwnId;
        return [new UnsetValue(place, Name: "", message.Key), .. found];
    }

    internal static List<UnsetValue> FindInJson(string json)
    {
        if (!Unset().IsMatch(json)) return [];

        using var document = JsonDocument.Parse(json, AnyDepth);
        var values = ListValues(document.RootElement, name: "", depth: 0).ToList();
        var hasNamedIds = values.Exists(value => IdName().IsMatch(value.Name));
        return
        [
            .. from value in values
               where Unset().IsMatch(value.Text)
               select new UnsetValue(ValuePlace.Json, string.Concat(value.Name.Where(char.IsLetterOrDigit)), value.Text)
               {
                   IsNamedLikeId = IdName().IsMatch(value.Name),
                   HasNamedIdsBeside = hasNamedIds,
                   IsOuter = value.Depth == 1,
               },
        ];
    }

    private static IEnumerable<Leaf> ListValues(JsonElement element, string name, int depth) => element.ValueKind switch
    {
        JsonValueKind.Object => element.EnumerateObject().SelectMany(member => ListValues(member, name, depth)),
        JsonValueKind.Array => element.EnumerateArray().SelectMany(item => ListValues(item, name, depth)),
        JsonValueKind.String or JsonValueKind.Number => [new Leaf(name, element.ToString(), depth)],
        _ => [],
    };

    private static IEnumerable<Leaf> ListValues(JsonProperty member, string parent, int depth)
    {
        // A typed id and a secret wrap their value.
        var isWrapper = member.NameEquals("value") || member.NameEquals(SecretJson.Member);
        return isWrapper ? ListValues(member.Value, parent, depth) : ListValues(member.Value, member.Name, depth + 1);
    }

    [GeneratedRegex(Pattern)]
    private static partial Regex Unset();

    [GeneratedRegex("((^|[_-])id|I[dD])s?$")]
    private static partial Regex IdName();

    private readonly record struct Leaf(string Name, string Text, int Depth);
}

internal enum ValuePlace
{
    /// <summary>An input, a command, a payload, a result or a tag.</summary>
    Json = 0,

    /// <summary>The id of a saga or a job, or the key of a job.</summary>
    OwnId = 1,

    /// <summary>The id of an entity. Unlike a job's, it can well be a number that repeats, such as that of a shard.</summary>
    EntityId = 2,
}

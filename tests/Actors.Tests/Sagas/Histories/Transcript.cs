using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Writes what happens in a history as lines. The first word of a line is its kind.</summary>
internal sealed partial class Transcript
{
    /// <summary>One thing that the history does to the sagas.</summary>
    internal const string Step = "step";

    /// <summary>A request that leaves a saga or waits for a slot, or a refusal of an operator's action.</summary>
    internal const string Call = "call";

    /// <summary>A row that a step has changed.</summary>
    internal const string Row = "row";

    internal const string Event = "event";

    /// <summary>The books of the targets and the sagas' statuses, after everything has ended.</summary>
    internal const string Effect = "effect";

    internal const string Commits = "commits";

    private static readonly string[] Dictionaries = ["loops", "refusals", "inProgressSince"];

    private readonly StringBuilder _text = new();
    private readonly Dictionary<string, string> _claims = [];

    internal static string KindOf(string line) => line[..line.IndexOf(' ', StringComparison.Ordinal)];

    public override string ToString() => _text.ToString();

    internal void Add(string kind, string text) => _text.Append(kind).Append(' ').Append(EmptyList().Replace(text, "")).Append('\n');

    /// <summary>
    /// Leaves out what is random, an empty list of items in doubt, and what depends on the number of commits: the saga's version, and the
    /// ids of claims.
    /// </summary>
    internal void AddRow(string saga, string json, DateTimeOffset? dueAt)
    {
        var comparable = ClaimId().Replace(Incidental().Replace(SortDictionaries(json), ""), match => NameOfClaim(match.Value));
        Add(Row, $"{saga} due={dueAt:O} {comparable}");
    }

    /// <summary>Each process gives the members of a dictionary another order.</summary>
    private static string SortDictionaries(string json)
    {
        if (!Dictionaries.Any(name => json.Contains($"\"{name}\":{{", StringComparison.Ordinal))) return json;
        var row = JsonNode.Parse(json)!;
        var state = row["state"] ?? row;
        foreach (var name in Dictionaries.Where(name => state[name] is JsonObject))
        {
            var members = state[name]!.AsObject().OrderBy(member => member.Key, StringComparer.Ordinal);
            state[name] = new JsonObject([.. members.Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone()))]);
        }

        return row.ToJsonString();
    }

    private string NameOfClaim(string id)
    {
        _claims.TryAdd(id, $"claim-{_claims.Count + 1}");
        return _claims[id];
    }

    // Only lists read "statusSince", and the recorded release does not write it.
    [GeneratedRegex(""","(version|callerNonce)":\d+|,"itemsInDoubt":\[\]|,"statusSince":"[^"]*\x22""")]
    private static partial Regex Incidental();

    // Earlier releases end no request with a list of its unused members.
    [GeneratedRegex(""","\$actors-unused":\[\]""")]
    private static partial Regex EmptyList();

    [GeneratedRegex("""(?<="id":")[0-9a-f]{32}""")]
    private static partial Regex ClaimId();
}

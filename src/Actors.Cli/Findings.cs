using System.Text.Json.Nodes;
using Actors.Cli.Api;

namespace Actors.Cli;

/// <summary>Reads the findings of a server.</summary>
internal static class Findings
{
    internal static ApiRequest Request => new(HttpMethod.Get, "/findings");

    internal static List<JsonNode> Of(JsonNode answer) => [.. answer["items"]!.AsArray().OfType<JsonNode>()];

    /// <summary>Returns all but the advice, such as "The job letter has failed (3, since 2027-01-31 12:00:00Z). No paper."</summary>
    internal static string TextOf(JsonNode finding)
    {
        List<string> facts = [];
        var count = finding["count"]!.GetValue<long>();
        if (finding["hasMore"] is not null) facts.Add($"at least {count}");
        else if (count > 1) facts.Add($"{count}");

        if (finding["since"] is { } since) facts.Add($"since {since.GetValue<DateTimeOffset>():u}");
        var aside = facts.Count == 0 ? "" : $" ({string.Join(", ", facts)})";
        return $"{finding["cause"]}{aside}. {finding["detail"]}".TrimEnd();
    }
}

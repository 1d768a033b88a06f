using System.Text.Json.Nodes;

namespace Actors.Cli.Nouns;

/// <summary>Reads the runs in the answer to <c>schedule run</c>.</summary>
internal static class ScheduleRuns
{
    /// <summary>Says what went wrong with the requested run; null if nothing has so far.</summary>
    internal static string? FindFailure(JsonNode schedule)
    {
        // An occurrence may have become due since, and is then the newest run.
        var requested = $"{schedule["name"]}-now-";
        var run = schedule["runs"]?.AsArray().FirstOrDefault(one => $"{one?["id"]}".StartsWith(requested, StringComparison.Ordinal));
        if (run?["code"] is not { } code) return null;

        var outcome = $"{run["status"]}" == "pending" ? "is retried, because an attempt has failed" : "has failed";
        return $"The run '{run["id"]}' {outcome} with '{code}'. {run["detail"]}".TrimEnd();
    }
}

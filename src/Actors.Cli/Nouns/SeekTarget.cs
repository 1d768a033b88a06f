using System.Text.Json.Nodes;

namespace Actors.Cli.Nouns;

/// <summary>The option <c>--to</c> of a seek. Without it the server skips all stored events, so it is required while any wait.</summary>
internal static class SeekTarget
{
    private const string Next = "next";
    private const string Description = $"A time, the cursor of an event, '' for the oldest event that is kept, or '{Next}' to skip all "
        + $"stored events. Required while events wait or have failed. [default: {Next}]";

    internal static Part Part { get; } = new(Place.Text, "to", Description) { FindNeed = FindNeed, DefaultWord = Next };

    private static string? FindNeed(JsonNode subscription)
    {
        var hasNoBacklog = subscription["lag"]?["events"]?.GetValue<long>() == 0;
        var hasFailed = subscription["failed"] is JsonArray { Count: > 0 };
        var isStopped = $"{subscription["status"]}" == "stopped";
        if (hasNoBacklog && !hasFailed && !isStopped) return null;

        return "This seek would skip events that were not delivered. Nothing was changed. "
            + $"Use --to '' to continue at the oldest event that is kept, or --to {Next} to give them up.";
    }
}

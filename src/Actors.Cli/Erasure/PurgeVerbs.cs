using System.Text.Json.Nodes;
using static Actors.Cli.Nouns.Place;

namespace Actors.Cli.Nouns;

/// <summary>The verbs that erase entities and sagas.</summary>
internal static class PurgeVerbs
{
    private static readonly Part Reason = new(Text, "reason", "Why, for the audit event. Leave out personal data.") { Required = true };

    internal static Verb Entity { get; } = new(
        "purge", "Erases an entity, with the contents of its events and receipts.", "POST /entities/{TYPE}/{ID}/purge", Reason);

    internal static Verb Saga { get; } = new(
        "purge", "Erases the data of a saga that has ended, with its events and receipts.", "POST /sagas/{DEFINITION}/{ID}/purge", Reason);

    internal static Verb Sagas { get; } = new(
        "purge-all",
        "Purges all sagas that match and have ended, and counts those that have not.",
        "POST /sagas/purge",
        new Part(Query, "tag", "Only sagas with this tag."),
        new Part(Query, "definition", "Only sagas of this definition."),
        new Part(Query, "prefix", "Only sagas whose id begins with this."),
        new Part(Query, "status", "Only sagas with this status.") { Words = ["completed", "compensated", "terminated"] },
        new Part(Query, "before", "Only sagas that were started before this time, such as 2026-12-21T08:00:00Z.", "startedBefore"),
        new Part(QueryFlag, "dry-run", "Counts what would be purged, and changes nothing.", "dryRun"),
        AsOfOption.Part,
        Reason);

    /// <summary>Tags cannot be listed, so this noun is not in the catalog.</summary>
    internal static Noun Tags { get; } = new(
        "tag",
        "Tags: all that belongs to a tenant or a customer.",
        Keys: [],
        Columns: "purged unfinished",
        new Verb("purge", "Stops and erases all schedules, jobs, sagas and entities with a tag.", "POST /tags/{TAG}/purge", Reason)
        {
            FindFailure = FindLeft,
            FindWarnings = result => (result["notReached"] as JsonArray ?? []).Select(place => ExplainUnreached($"{place}")),
        });

    private static string ExplainUnreached(string place) => place.Split('/', 2) switch
    {
        ["entity", var type] => $"Entities of the type '{type}' have no such tag. If some belong to it, use 'actors entity purge'.",
        ["outbox", var name] => $"The outbox '{name}' may have failed messages. Drop those of the tag, or a retry starts its work.",
        _ => $"The purge has not reached '{place}'.",
    };

    private static string? FindLeft(JsonNode result) => result["unfinished"]?.GetValue<long>() is > 0 and { } left
        ? $"Records that still have the tag: {left}. Find the work with 'actors job list --tag' and 'actors saga list --tag', "
            + "let it end, and purge again."
        : null;
}

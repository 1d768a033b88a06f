using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>Finds the failed messages in applications' outboxes.</summary>
internal static class OutboxHealth
{
    internal const string SilenceAdvice = "Start its application. If that runs, see its log, and check its database.";

    internal const string UnreadableAdvice = "Messages wait there, and failed ones are not listed. The application's log has the cause.";

    private const int UnreadableShownMax = 10;

    /// <summary>A retry would get the same refusal.</summary>
    private static readonly string[] FinalCodes =
        ["saga-id-taken", "saga-input-differs", "purged", "signal-refused", "saga-not-cancellable"];

    internal static async Task<JsonNode> ReadAsync(ApiClient api, CancellationToken cancellationToken)
        => (await api.SendAsync(new ApiRequest(HttpMethod.Get, "/outboxes"), cancellationToken).ConfigureAwait(false)).With("items");

    internal static async Task<IReadOnlyList<Finding>> ExamineAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await ReadAsync(api, cancellationToken).ConfigureAwait(false);
            return [.. answer["items"]!.AsArray().OfType<JsonNode>().SelectMany(Explain)];
        }
        catch (ApiException refusal) when (refusal.Code == "not-found")
        {
            // The server is of a release without this list.
            return [];
        }
    }

    internal static bool IsAnswering(JsonNode outbox) => outbox["answering"]!.GetValue<bool>();

    internal static string DescribeSilence(JsonNode outbox)
        => $"The outbox '{outbox["name"]}' does not answer. "
            + $"At {outbox["reportedAt"]!.GetValue<DateTimeOffset>():u}, it had failed messages: {outbox["failed"]}.";

    /// <summary>Returns null if the outbox can read all of its tenants' databases.</summary>
    internal static string? DescribeUnreadable(JsonNode outbox)
    {
        if (outbox["unreadable"] is not JsonArray { Count: > 0 } places) return null;
        var more = places.Count > UnreadableShownMax ? $", and {places.Count - UnreadableShownMax} more" : "";
        return $"The outbox '{outbox["name"]}' cannot read {string.Join(", ", places.Take(UnreadableShownMax))}{more}.";
    }

    private static IEnumerable<Finding> Explain(JsonNode outbox)
    {
        if (!IsAnswering(outbox)) yield return new Finding(Alert.OutboxNeedsOperator, DescribeSilence(outbox), SilenceAdvice);
        else if (DescribeUnreadable(outbox) is { } text) yield return new Finding(Alert.OutboxNeedsOperator, text, UnreadableAdvice);

        if (outbox["messages"]!.AsArray() is [{ } oldest, ..]) yield return ExplainFailures(outbox, oldest);
    }

    private static Finding ExplainFailures(JsonNode outbox, JsonNode oldest)
    {
        var text = $"The outbox '{outbox["name"]}' has failed messages: {outbox["failed"]}. "
            + $"The oldest, to '{oldest["target"]}', has failed with '{oldest["code"]}'. {oldest["detail"]}";
        if (FinalCodes.Contains($"{oldest["code"]}"))
        {
            var drop = Shell.Command("actors outbox drop", $"{outbox["name"]}", $"{oldest["id"]}");
            var byHand = $"See all with 'actors outbox list'. Handle this one by hand, then: {drop}";
            return new Finding(Alert.OutboxNeedsOperator, text.TrimEnd(), byHand);
        }

        var retry = Shell.Command("actors outbox retry", $"{outbox["name"]}", $"{oldest["id"]}");
        var condition = $"{oldest["code"]}" switch
        {
            "message-too-old" => "make sure that no earlier attempt has taken effect",
            "target-purged" => "make sure that the purged target may be created again",
            _ => "fix the cause",
        };
        var advice = $"See all with 'actors outbox list'. Give one up with 'drop', or {condition}, then: {retry}";
        return new Finding(Alert.OutboxNeedsOperator, text.TrimEnd(), advice);
    }
}

using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>Finds the schedules that have a warning. No index has them, because an earlier release may have stored them.</summary>
internal static class ScheduleHealth
{
    private const int NamedMax = 100;

    internal static async Task<IReadOnlyList<Finding>> ExamineAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var warned = await FindWarnedAsync(api, cancellationToken).ConfigureAwait(false);
            var findings = warned.Take(NamedMax).Select(Explain).ToList();
            if (warned.Count <= NamedMax) return findings;
            var more = $"More schedules with a warning: {warned.Count - NamedMax}.";
            return [.. findings, new Finding(Alert.ScheduleTimesDoubtful, more, Advice: null)];
        }
        catch (ApiException refusal) when (refusal.Code == "not-allowed")
        {
            return [new Finding(Alert: null, "The times of schedules were not checked.", "That needs the right schedules:see:*.")];
        }
        catch (ApiException refusal) when (refusal.Code == "not-found")
        {
            // The server is of a release without schedules.
            return [];
        }
    }

    private static async Task<List<JsonNode>> FindWarnedAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var warned = new List<JsonNode>();
        string? cursor = null;
        do
        {
            var request = new ApiRequest(HttpMethod.Get, "/schedules").With("limit", "1000").With("cursor", cursor);
            var page = (await api.SendAsync(request, cancellationToken).ConfigureAwait(false)).With("items");
            warned.AddRange(page["items"]!.AsArray().OfType<JsonNode>().Where(schedule => schedule["warning"] is not null));
            cursor = page["nextCursor"]?.ToString();
        }
        while (cursor is not null);
        return warned;
    }

    private static Finding Explain(JsonNode schedule) => new(
        Alert.ScheduleTimesDoubtful,
        $"Check the times of the schedule '{schedule["name"]}'. {schedule["warning"]}",
        $"See it: {Shell.Command("actors schedule get", $"{schedule["name"]}")}");
}

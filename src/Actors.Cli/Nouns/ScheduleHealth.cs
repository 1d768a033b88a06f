using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>Finds the schedules that have a warning, or that no silo registers any more. No index has them.</summary>
internal static class ScheduleHealth
{
    private const int NamedMax = 100;

    internal static async Task<IReadOnlyList<Finding>> ExamineAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var all = await ExplainAllAsync(api, cancellationToken).ConfigureAwait(false);
            if (all.Count <= NamedMax) return all;
            var more = $"More problems of schedules: {all.Count - NamedMax}.";
            return [.. all.Take(NamedMax), new Finding(all[NamedMax].Alert, more, Advice: null)];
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

    private static async Task<List<Finding>> ExplainAllAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        string? cursor = null;
        do
        {
            var request = new ApiRequest(HttpMethod.Get, "/schedules").With("limit", "1000").With("cursor", cursor);
            var page = (await api.SendAsync(request, cancellationToken).ConfigureAwait(false)).With("items");
            var schedules = page["items"]!.AsArray().OfType<JsonNode>().ToList();
            findings.AddRange(schedules.Where(schedule => $"{schedule["orphaned"]}" == "true").Select(ExplainOrphan));
            findings.AddRange(schedules.Where(schedule => schedule["warning"] is not null).Select(ExplainTimes));
            cursor = page["nextCursor"]?.ToString();
        }
        while (cursor is not null);
        return findings;
    }

    private static Finding ExplainOrphan(JsonNode schedule) => new(
        Alert.ScheduleOrphaned,
        $"No running silo registers the schedule '{schedule["name"]}' any more, so it does not run.",
        $"If you have removed its AddSchedule, delete it: {Shell.Command("actors schedule delete", $"{schedule["name"]}")}");

    private static Finding ExplainTimes(JsonNode schedule) => new(
        Alert.ScheduleTimesDoubtful,
        $"Check the times of the schedule '{schedule["name"]}'. {schedule["warning"]}",
        $"See it: {Shell.Command("actors schedule get", $"{schedule["name"]}")}");
}

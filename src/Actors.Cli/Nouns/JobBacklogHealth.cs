using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>What <c>doctor</c> says about the classes of jobs that are behind or paused.</summary>
internal static class JobBacklogHealth
{
    internal static async Task<IReadOnlyList<Finding>> ExamineAsync(ApiClient api, JsonNode overview, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/job-classes"), cancellationToken).ConfigureAwait(false);
            var classes = answer.With("items")["items"]!.AsArray().OfType<JsonNode>().ToList();
            var behind = classes.Where(jobs => jobs["behind"] is not null).Select(ExplainBehind);
            return [.. behind, .. classes.Where(jobs => jobs["pause"] is not null).Select(ExplainPause)];
        }
        catch (ApiException fault)
        {
            if (overview["jobNames"] is not JsonArray { Count: > 0 }) return [];
            return [new Finding(Alert: null, $"The backlogs of jobs were not checked. {fault.Message}", Advice: null) { IsWarning = true }];
        }
    }

    private static Finding ExplainPause(JsonNode jobs)
    {
        var pause = jobs["pause"]!;
        var by = pause["by"] is { } name ? $" by '{name}'" : "";
        var text = $"The jobs '{jobs["name"]}' were paused{by} at {pause["since"]!.GetValue<DateTimeOffset>():u}. "
            + $"Waiting: {jobs["waiting"]}. {pause["reason"]}";
        var advice = $"To continue: {Shell.Command("actors job resume", $"{jobs["name"]}")}";
        return new Finding(Alert: null, text.TrimEnd(), advice) { IsWarning = true };
    }

    private static Finding ExplainBehind(JsonNode jobs)
    {
        var minutes = (long)TimeSpan.FromSeconds(jobs["ageSeconds"]!.GetValue<double>()).TotalMinutes;
        return new Finding(
            Alert.JobsBehind,
            $"Waiting jobs '{jobs["name"]}': {jobs["waiting"]}. The oldest has been due for {minutes} minutes.",
            "Raise the limits of the class, or add silos that have it. "
                + $"See what they wait for: actors job list --name {Shell.Word($"{jobs["name"]}")} --status scheduled");
    }
}

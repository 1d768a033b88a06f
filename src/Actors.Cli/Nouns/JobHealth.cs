using System.Text.Json.Nodes;
using Actors.Cli.Output;
using Actors.Sagas;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>What <c>doctor</c> says about the groups of an overview that are jobs.</summary>
internal static class JobHealth
{
    internal static bool IsJob(JsonNode group) => group["job"]?.GetValue<bool>() is true;

    internal static Finding ExplainFailed(JsonNode jobs)
    {
        var (name, code) = ($"{jobs["definition"]}", $"{jobs["error"]?["code"]}");
        var filter = $"--name {Shell.Word(name)} --code {Shell.Word(code)}";
        var advice = code switch
        {
            SagaErrorCodes.Restored => $"Check whether they have run, and cancel those that have. Then: actors job retry-all {filter}",
            SagaErrorCodes.DoubtExpired => $"Check whether they have run. Cancel them, and enqueue new ones if not. See one: {Show(jobs)}",
            SagaErrorCodes.Timeout => $"Cancel those that have finished, and raise the job's Timeout. Then: actors job retry-all {filter}",
            _ => $"Fix the cause, then: actors job retry-all {filter}",
        };
        return new Finding(Alert.JobsFailed, $"Failed jobs '{name}': {CountOf(jobs)}. For example: {SagaHealth.ErrorOf(jobs)}", advice);
    }

    internal static Finding ExplainDelayed(JsonNode jobs) => new(
        Alert: null,
        $"Delayed jobs '{jobs["definition"]}': {CountOf(jobs)}. {SagaHealth.ErrorOf(jobs)}",
        $"They continue by themselves when the cause is gone. See one: {Show(jobs)}");

    internal static Finding ExplainStranded(JsonNode jobs) => new(
        Alert.SagasStranded,
        $"Jobs '{jobs["definition"]}' whose class no silo has: {CountOf(jobs)}.",
        $"{jobs["remedy"]} See one: {Show(jobs)}");

    private static string CountOf(JsonNode jobs) => jobs["hasMore"]!.GetValue<bool>() ? $"at least {jobs["count"]}" : $"{jobs["count"]}";

    private static string Show(JsonNode jobs) => Shell.Command("actors job get", $"{jobs["definition"]}", $"{jobs["id"]}");
}

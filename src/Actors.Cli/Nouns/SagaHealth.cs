using System.Text.Json.Nodes;
using Actors.Cli.Output;
using Actors.Sagas;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Nouns;

/// <summary>What <c>doctor</c> says about the sagas of an overview.</summary>
internal static class SagaHealth
{
    private static readonly TimeSpan DelayMin = TimeSpan.FromMinutes(10);

    internal static IEnumerable<Finding> FindProblems(JsonNode overview)
    {
        var stuck = overview["sagaProblems"]!.AsArray().OfType<JsonNode>().Where(sagas => $"{sagas["status"]}" == "stuck");

        var stranded = overview["strandedSagas"]?.AsArray().OfType<JsonNode>() ?? [];
        return
        [
            .. stuck.Select(group => JobHealth.IsJob(group) ? JobHealth.ExplainFailed(group) : ExplainStuck(group)),
            .. stranded.Select(group => JobHealth.IsJob(group) ? JobHealth.ExplainStranded(group) : ExplainStranded(group)),
        ];
    }

    /// <summary>A saga keeps its tag until it is deleted, so this is only a warning. Returns null if there is none.</summary>
    internal static Finding? FindGuesses(JsonNode overview)
    {
        var count = overview["sagasWithGuessedRefusal"]?.GetValue<long>() ?? 0;
        if (count == 0) return null;

        var number = count >= SagaRules.GuessesCountedMax ? $"at least {count}" : $"{count}";
        return new Finding(
            Alert: null,
            $"Sagas that took a response for a refusal because of its wording: {number}. Their calls may have been executed.",
            $"An earlier release ran them. Check their calls at the service: actors saga list --tag {SagaRules.GuessedTag}");
    }

    /// <summary>An outage is retried for hours before a saga is stuck, and a saga can wait for a build without an end.</summary>
    internal static IEnumerable<Finding> FindDelays(JsonNode overview)
        => from sagas in overview["sagaProblems"]!.AsArray().OfType<JsonNode>()
           where $"{sagas["status"]}" is "running" or "compensating" or "waiting"
           where overview["at"]?.GetValue<DateTimeOffset>() - sagas["since"]?.GetValue<DateTimeOffset>() > DelayMin
           select JobHealth.IsJob(sagas) ? JobHealth.ExplainDelayed(sagas) : ExplainDelayed(sagas);

    internal static IEnumerable<Finding> FindRefusedEvents(JsonNode overview)
        => (overview["subscriptionsWithRefusedEvents"]?.AsArray() ?? []).Select(name => new Finding(
            Alert: null,
            $"Sagas have refused events of the subscription '{name}'. One can be a second payment.",
            $"See which: {Shell.Command("actors subscription get", $"{name}")}"));

    private static Finding ExplainDelayed(JsonNode sagas) => new(
        Alert: null,
        $"{sagas["count"]} sagas '{sagas["definition"]}' get no further than '{sagas["step"]}': {ErrorOf(sagas)}",
        $"They continue by themselves when the cause is gone. See one: {Show(sagas)}");

    private static Finding ExplainStuck(JsonNode sagas) => new(
        Alert.SagasStuck,
        $"{sagas["count"]} sagas '{sagas["definition"]}' are stuck at '{sagas["step"]}': {ErrorOf(sagas)}",
        AdviceFor(sagas));

    internal static string ErrorOf(JsonNode sagas) => $"{sagas["error"]?["detail"] ?? sagas["error"]?["code"]}";

    private static string Show(JsonNode sagas) => Shell.Command("actors saga get", $"{sagas["definition"]}", $"{sagas["id"]}");

    private static string AdviceFor(JsonNode sagas)
    {
        var (definition, step, code) = ($"{sagas["definition"]}", $"{sagas["step"]}", $"{sagas["error"]?["code"]}");
        var filter = $"--definition {Shell.Word(definition)} --step {Shell.Word(step)} --code {Shell.Word(code)}";
        var isOne = sagas["count"]!.GetValue<long>() == 1;
        var show = isOne ? Show(sagas) : $"actors saga list {filter}";
        var retry = isOne ? Shell.Command("actors saga retry", definition, $"{sagas["id"]}") : $"actors saga retry-all {filter}";
        return code switch
        {
            SagaErrorCodes.DoubtExpired when $"{sagas["direction"]}" == "backward"
                => "Look up each call at its target. Use mark-done when the step is undone, if necessary by hand. "
                    + $"If the call was not executed, retry with --not-executed {Shell.Word(step)}. See: {show}",
            SagaErrorCodes.DoubtExpired when !isOne
                => $"Look up each call at its target, and use mark-done for those that were executed. "
                    + $"For all others: {retry} --not-executed {Shell.Word(step)}",
            SagaErrorCodes.DoubtExpired
                => $"Look up each call at its target, then use mark-done, or retry with --not-executed {Shell.Word(step)}. See: {show}",
            SagaErrorCodes.Restored => $"Check at the targets what was done and undone, then use retry or compensate. See: {show}",
            SagaErrorCodes.RequestChanged => $"Restore the earlier address, key and body of the request, then: {retry}",
            SagaErrorCodes.ChildTerminated => $"Finish the work of the child yourself, then use mark-done. See: {show}",
            _ => $"Fix the cause, then: {retry}",
        };
    }

    private static Finding ExplainStranded(JsonNode sagas)
    {
        var count = sagas["hasMore"]!.GetValue<bool>() ? $"at least {sagas["count"]}" : $"{sagas["count"]}";
        return new Finding(
            Alert.SagasStranded,
            $"Unfinished sagas whose steps no silo has, of version {sagas["version"]} of '{sagas["definition"]}': {count}.",
            $"{sagas["remedy"]} See one: {Shell.Command("actors saga get", $"{sagas["definition"]}", $"{sagas["id"]}")}");
    }
}

using System.Text.Json.Nodes;

namespace Actors.Cli.Nouns;

/// <summary>A saga as people read it.</summary>
internal static class SagaView
{
    /// <summary>Puts a doubt beside the status, and errors, the parent and locks on one line each, without JSON's escapes.</summary>
    internal static JsonNode Of(JsonNode answer)
    {
        if (answer.DeepClone() is not JsonObject saga) return answer;

        if (saga.Remove("inDoubt")) saga["status"] = $"{saga["status"]}, IN DOUBT: a call may or may not have been executed";
        if (saga["calls"] is JsonArray { Count: > 1 } && $"{answer["status"]}" is "stuck" or "paused")
        {
            var item = saga["items"]?["current"] is { } current ? $", item {current}" : "";
            saga["note"] = $"mark-done applies only to {saga["step"]}{item}, whichever call is in doubt";
        }

        foreach (var name in (string[])["error", "cause"])
        {
            if (saga[name] is JsonObject error) saga[name] = $"{error["code"]}{PlaceOf(error)}: {error["detail"]}";
        }

        if (saga["parent"] is JsonObject parent) saga["parent"] = $"{parent["definition"]}/{parent["id"]}{PlaceOf(parent)}";
        if (saga["locks"] is JsonArray locks) saga["locks"] = string.Join("; ", locks.OfType<JsonObject>().Select(DescribeLock));
        if (saga["childTag"] is { } tag) saga["children"] = $"actors saga list --tag {tag}";
        return saga;
    }

    private static string DescribeLock(JsonObject claim)
    {
        var token = claim["fencingToken"] is { } number ? $" with token {number}" : "";
        var state = claim["held"]?.GetValue<bool>() is true ? $"held{token}" : "waiting";
        return $"{claim["name"] ?? "a lock"}{PlaceOf(claim)}: {state}";
    }

    private static string PlaceOf(JsonObject error) => (error["step"], error["item"]) switch
    {
        (null, _) => "",
        (var step, null) => $" at {step}",
        var (step, item) => $" at {step}, item {item}",
    };
}

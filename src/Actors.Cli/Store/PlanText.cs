using System.Text.Json.Nodes;

namespace Actors.Cli.Store;

/// <summary>A plan of the store in words.</summary>
internal static class PlanText
{
    internal static string Progress(JsonNode plan)
    {
        var state = plan["cancelled"]!.GetValue<bool>() ? " is cancelled, and" : "";
        return $"The plan to {plan["action"]} '{plan["database"]}'{state} has moved {plan["moved"]} of {plan["total"]} slots.";
    }

    internal static string? Stage(JsonNode? move) => $"{move?["stage"]}" switch
    {
        "copying" => "copying",
        "paused" => "comparing",
        "given" => "switching",
        _ => null,
    };

    internal static string Move(JsonNode move)
    {
        List<string> parts = [];
        if ($"{move["slots"]}" is { Length: > 0 } slots) parts.Add($"slots {slots}");
        if ($"{move["lockSlots"]}" is { Length: > 0 } locks) parts.Add($"the locks of slots {locks}");
        return $"{string.Join(" and ", parts)} from '{move["from"]}' to '{move["to"]}': {Stage(move)}";
    }
}

using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store show</c>: asks a server for the state of its store.</summary>
internal static class ShowCommand
{
    private static readonly string[] Tables = ["records", "receipts", "events"];
    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB"];

    internal static Command Create(GlobalOptions global)
    {
        var show = new Command("show", "Shows a running server's databases with their slots and sizes, its plan, backup and recovery.");
        show.SetAction(async (parsed, cancellationToken) =>
        {
            var api = global.Client(parsed);
            var store = await ReadAsync(api, cancellationToken).ConfigureAwait(false);
            new Printer(global.Json(parsed)).Write(global.Json(parsed) ? store : ForPeople(store));
            if (global.Json(parsed)) return ExitCodes.Done;

            foreach (var step in NextSteps(store)) Messages.Write(step);
            var answer = await api.SendAsync(Findings.Request, cancellationToken).ConfigureAwait(false);
            foreach (var finding in Findings.Of(answer.With("items")).Where(IsProblemOfStore))
            {
                Messages.Write($"{Findings.TextOf(finding)} {finding["advice"]}");
            }

            return ExitCodes.Done;
        });
        return show;
    }

    internal static async Task<JsonNode> ReadAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/store"), cancellationToken).ConfigureAwait(false);
        return answer.With("databases");
    }

    /// <summary>Returns the next step for each database that is on its way into the store or out of it.</summary>
    internal static IEnumerable<string> NextSteps(JsonNode store)
    {
        var databases = store["databases"]!.AsArray().OfType<JsonNode>();
        var outsidePlan = databases.Where(database => $"{store["plan"]?["database"]}" != $"{database["id"]}");
        return outsidePlan.Select(NextStep).OfType<string>();
    }

    private static string? NextStep(JsonNode database)
    {
        var id = $"{database["id"]}";
        var step = $"{database["role"]}" switch
        {
            "removed" => "was removed. Delete its address from the settings of every silo.",
            _ when !database["healthy"]!.GetValue<bool>() => null,
            "spare" => $"is a spare. To use it: {Shell.Command("actors store add", id)}",
            "drained" => $"is drained. When its events have expired: {Shell.Command("actors store remove", id)}",
            "member" when $"{database["slots"]}".Length == 0 && $"{database["lockSlots"]}".Length > 0
                => $"has only locks. To move them: {Shell.Command("actors store drain --locks", id)}",
            _ => null,
        };
        return step is null ? null : $"The database '{id}' {step}";
    }

    private static bool IsProblemOfStore(JsonNode finding)
        => $"{finding["subject"]?["kind"]}" == "store" && $"{finding["severity"]}" == "problem";

    /// <summary>The findings have the obstacle of the plan and the faults of writes, with advice.</summary>
    private static JsonObject ForPeople(JsonNode store)
    {
        var shown = store.DeepClone().AsObject();

        // 'actors doctor' explains these.
        shown.Remove("setup");
        foreach (var database in shown["databases"]!.AsArray()) database!.AsObject().Remove("lacksStandby");

        shown["sizes"] = new JsonArray([.. shown["databases"]!.AsArray().Select(one => TakeSizes(one!.AsObject())).OfType<JsonNode>()]);
        if (store["plan"] is not { } plan) return shown;

        shown["plan"] = PlanText.Progress(plan);
        shown["planStartedAt"] = plan["startedAt"]?.DeepClone();
        if (plan["move"] is { } move) shown["moving"] = PlanText.Move(move);
        return shown;
    }

    /// <summary>Moves the sizes of a database into a row of their own table, because its row is wide already.</summary>
    private static JsonObject? TakeSizes(JsonObject database)
    {
        if (database["sizes"] is not { } sizes) return null;
        var row = new JsonObject { ["id"] = $"{database["id"]}" };
        foreach (var table in Tables) row[table] = $"{sizes[table]!["rows"]} in {BytesText(sizes[table]!["bytes"])}";
        row["freeOnDisk"] = BytesText(database["freeBytes"]);
        row["oldestTransaction"] = database["oldestTransactionSeconds"] is { } seconds ? $"{seconds} s" : null;
        foreach (var member in (string[])["sizes", "freeBytes", "oldestTransactionSeconds", "writeFault"]) database.Remove(member);
        return row;
    }

    private static string? BytesText(JsonNode? value)
    {
        if (value?.GetValue<long>() is not { } bytes) return null;
        var unit = Math.Min((int)Math.Log(Math.Max(bytes, 1), 1024), Units.Length - 1);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unit):0.#} {Units[unit]}");
    }
}

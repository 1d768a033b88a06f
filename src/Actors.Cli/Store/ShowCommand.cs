using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store show</c>: asks a server for the state of its store.</summary>
internal static class ShowCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var show = new Command("show", "Shows a running server's databases with their slots and sizes, its plan, backup and recovery.");
        show.SetAction(async (parsed, cancellationToken) =>
        {
            var store = await StoreHealth.ReadAsync(global.Client(parsed), cancellationToken).ConfigureAwait(false);
            new Printer(global.Json(parsed)).Write(global.Json(parsed) ? store : ForPeople(store));
            if (global.Json(parsed)) return ExitCodes.Done;
            foreach (var finding in StoreHealth.Examine(store).Where(finding => finding.Advice is not null))
            {
                Messages.Write($"{finding.Text} {finding.Advice}");
            }

            return ExitCodes.Done;
        });
        return show;
    }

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
        foreach (var table in UsageHealth.Tables) row[table] = $"{sizes[table]!["rows"]} in {BytesText(sizes[table]!["bytes"])}";
        row["freeOnDisk"] = BytesText(database["freeBytes"]);
        row["oldestTransaction"] = database["oldestTransactionSeconds"] is { } seconds ? $"{seconds} s" : null;
        foreach (var member in (string[])["sizes", "freeBytes", "oldestTransactionSeconds", "writeFault"]) database.Remove(member);
        return row;

        static string? BytesText(JsonNode? bytes) => bytes is null ? null : UsageHealth.BytesText(bytes.GetValue<long>());
    }
}

using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store show</c>: asks a server for the state of its store.</summary>
internal static class ShowCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var show = new Command("show", "Shows the databases of a running server with their slots, its plan, backup and recovery.");
        show.SetAction(async (parsed, cancellationToken) =>
        {
            var store = await StoreHealth.ReadAsync(global.Client(parsed), cancellationToken).ConfigureAwait(false);
            if (store is null)
            {
                Messages.Write("The server does not report the state of its store. Upgrade it: release 0.2.0 and earlier cannot.");
                return ExitCodes.NotFound;
            }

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

    /// <summary>The findings have the obstacle of the plan, with advice.</summary>
    private static JsonObject ForPeople(JsonNode store)
    {
        var shown = store.DeepClone().AsObject();
        if (store["plan"] is not { } plan) return shown;

        shown["plan"] = PlanText.Progress(plan);
        shown["planStartedAt"] = plan["startedAt"]?.DeepClone();
        if (plan["move"] is { } move) shown["moving"] = PlanText.Move(move);
        return shown;
    }
}

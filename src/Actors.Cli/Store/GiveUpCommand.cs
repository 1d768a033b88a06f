using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store give-up</c>: lets the store go on without databases that are lost.</summary>
internal static class GiveUpCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var ids = new Argument<string[]>("ID")
        {
            Description = "The ids of all lost databases, from 'actors store show'.",
            Arity = ArgumentArity.OneOrMore,
        };
        var yes = new Option<bool>("--yes") { Description = "Accept the loss. Without it, the command only says what would be lost." };
        var command = new Command("give-up", "Lets the store go on without a lost database, if the others have all slots.") { ids, yes };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var body = new JsonObject
            {
                ["databases"] = new JsonArray([.. parsed.GetRequiredValue(ids).Select(id => JsonValue.Create(GrowthCommands.IdOf(id)))]),
                ["confirm"] = parsed.GetValue(yes),
            };
            var request = new ApiRequest(HttpMethod.Post, "/store/actions/give-up", body);
            var loss = (await global.Client(parsed).SendAsync(request, cancellationToken).ConfigureAwait(false)).With("done");
            var printer = new Printer(global.Json(parsed));
            if (printer.Json) printer.Write(loss);
            foreach (var line in Describe(loss)) Messages.Write(line);

            var isDone = loss["done"]!.GetValue<bool>();
            Messages.Write(isDone
                ? "The store does not use these databases. Delete their addresses from the settings of every silo, and keep them stopped."
                : "Nothing was changed. To accept this, repeat the command with --yes.");
            return isDone ? ExitCodes.Done : ExitCodes.Usage;
        });
        return command;
    }

    internal static IEnumerable<string> Describe(JsonNode loss)
    {
        if (loss["databases"]!.AsArray() is not { Count: > 0 } databases) yield break;
        var (slots, locks) = ($"{loss["slots"]}", $"{loss["lockSlots"]}");
        yield return $"Lost: the events in {string.Join(", ", databases)}. A reader that has not passed them gets 410 cursor-expired.";
        yield return loss["subscriptions"]!.AsArray() is { Count: > 0 } behind
            ? $"These subscriptions have not passed them, and go on without them: {string.Join(", ", behind)}."
            : "No subscription is behind the last of those events that the other databases know of.";
        yield return slots.Length > 0
            ? $"The slots {slots} return to their source. Lost: any write to them since {loss["slotsGivenAt"]}, with its events."
            : "No entity, saga or other record is lost, apart from any locks.";
        if (locks.Length > 0) yield return $"Lost: the locks of the slots {locks}, with their latest events. They start again as free.";
        if (slots.Length > 0 || locks.Length > 0)
        {
            yield return "The store is recovered as after a restore: all leases end, and no lock or role is granted during the hold.";
            yield return "If a silo has restarted since it granted a long lease, the hold may not outlast that. Stop its holder first.";
        }

        if (loss["cancelsPlan"]!.GetValue<bool>()) yield return "The running plan is cancelled.";
    }
}

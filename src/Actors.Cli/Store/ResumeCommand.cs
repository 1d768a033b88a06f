using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store resume</c>: ends the pause after a restore, or lists what is due.</summary>
internal static class ResumeCommand
{
    private const string Columns = "kind status count since=first.0.dueAt first=first.key";

    internal static Command Create(GlobalOptions global)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "List what is due. Change nothing." };
        var resume = new Command("resume", "Lets a store that was restored act again, on all silos.") { dryRun };
        var location = LocationOptions.InsteadOfServer(resume);
        resume.SetAction(async (parsed, cancellationToken) =>
        {
            var isDryRun = parsed.GetValue(dryRun);
            var printer = new Printer(global.Json(parsed));
            if (location.IsGiven(parsed))
            {
                return await StoreCommand.RunDirectAsync(
                    global, parsed, (_, _) => DirectResumption.RunAsync(location.Find(parsed), isDryRun), PrintDirect);
            }

            var api = global.Client(parsed);
            var request = new ApiRequest(HttpMethod.Post, "/store/actions/resume", new JsonObject { ["dryRun"] = isDryRun });
            var answer = (await api.SendAsync(request, cancellationToken).ConfigureAwait(false)).With("wasPaused");
            Print(printer, answer, isDryRun, $"The store of {api.Address}");
            return ExitCodes.Done;

            void PrintDirect(JsonObject result)
            {
                if (isDryRun) Messages.Write("Subscriptions are left out, because only a silo can tell which have events waiting.");
                Print(printer, result, isDryRun, "The store");
            }
        });
        return resume;
    }

    private static void Print(Printer printer, JsonNode answer, bool isDryRun, string store)
    {
        var due = answer["due"]!.AsArray().OfType<JsonNode>().ToList();
        if (printer.Json) printer.Write(answer);
        else if (due.Count > 0) printer.WriteRows(due, Columns);

        Messages.Write((answer["wasPaused"]!.GetValue<bool>(), isDryRun, due.Count) switch
        {
            (false, _, _) => $"{store} is not paused. Nothing was changed.",
            (true, false, _) => "The store is resumed. Timers, schedules and sagas continue now, deliveries and leases after the hold.",
            (true, true, 0) => "Nothing is due. The store is still paused.",
            _ => "This is due, and acts when you run 'actors store resume'. The store is still paused.",
        });
    }
}

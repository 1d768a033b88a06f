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
        resume.SetAction(async (parsed, cancellationToken) =>
        {
            var isDryRun = parsed.GetValue(dryRun);
            var api = global.Client(parsed);
            var request = new ApiRequest(HttpMethod.Post, "/store/actions/resume", new JsonObject { ["dryRun"] = isDryRun });
            var answer = (await api.SendAsync(request, cancellationToken).ConfigureAwait(false)).With("wasPaused");
            var due = answer["due"]!.AsArray().OfType<JsonNode>().ToList();
            var printer = new Printer(global.Json(parsed));
            if (printer.Json) printer.Write(answer);
            else if (due.Count > 0) printer.WriteRows(due, Columns);

            Messages.Write((answer["wasPaused"]!.GetValue<bool>(), isDryRun, due.Count) switch
            {
                (false, _, _) => $"The store of {api.Address} is not paused. Nothing was changed.",
                (true, false, _) => "The store is resumed. Timers, schedules and sagas continue now, deliveries and leases after the hold.",
                (true, true, 0) => "Nothing is due. The store is still paused.",
                _ => "This is due, and acts when you run 'actors store resume'. The store is still paused.",
            });
            return ExitCodes.Done;
        });
        return resume;
    }
}

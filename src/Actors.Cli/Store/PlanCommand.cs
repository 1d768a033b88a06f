using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store add</c> and <c>drain</c>: start a plan, and follow it to its end.</summary>
internal sealed class PlanCommand(GlobalOptions global, string action, string locksDescription)
{
    private const string Columns = "from to slots locks=lockSlots records";

    private readonly Argument<string> _id = GrowthCommands.DatabaseId();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Check the request and show the moves. Change nothing." };
    private readonly Option<bool> _locks = new("--locks") { Description = locksDescription };
    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Return when the plan has started." };

    private readonly Option<TimeSpan?> _pauseMax =
        Duration.Option("--pause-max", "How long writes to a group of slots may be paused, from 100ms to 5s. [default: 2s]");

    private Option<bool>? AllLocks { get; init; }

    internal static Command Add(GlobalOptions global)
    {
        var add = new PlanCommand(global, "add", "Also move the locks of its slots. By default they stay, because of check_fence.")
        {
            AllLocks = new("--all-locks") { Description = "Gather all locks in this database, so that check_fence there knows them all." },
        };
        return add.Create("Gives a database its share of the slots, while the cluster runs.");
    }

    internal static Command Drain(GlobalOptions global)
        => new PlanCommand(global, "drain", "Also move its locks. By default they stay, because of check_fence.")
            .Create("Moves all slots of a database to the others, while the cluster runs.");

    private Command Create(string description)
    {
        var command = new Command(action, description) { _id, _dryRun, _locks };
        if (AllLocks is not null) command.Add(AllLocks);
        command.Add(_pauseMax);
        command.Add(_noWait);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var api = global.Client(parsed);
        var id = GrowthCommands.ReadId(parsed, _id);
        var request = new ApiRequest(HttpMethod.Post, ApiRequest.PathOf("store", "databases", id, "actions", action), BodyOf(parsed));
        var planned = (await api.SendAsync(request, cancellationToken).ConfigureAwait(false)).With("moves");
        var moves = planned["moves"]!.AsArray().OfType<JsonNode>().ToList();
        var printer = new Printer(global.Json(parsed));
        if (printer.Json) printer.Write(planned);
        else if (moves.Count > 0) printer.WriteRows(moves, Columns);

        if (planned["lockSlotsLeft"]!.GetValue<int>() is > 0 and var left)
        {
            Messages.Write($"The locks of {left} slots stay in the database, so it cannot be removed. To move them, use --locks.");
        }

        if (moves.Count == 0) return End("Nothing needs to move.");

        if (parsed.GetValue(_dryRun)) return End("Dry run: nothing was changed.");
        if (parsed.GetValue(_noWait)) return End("The plan has started. 'actors store show' has its progress.");

        Messages.Write("The plan has started. It continues if you interrupt this command. To stop it, run 'actors store cancel'.");
        using var bar = new PlanBar(Messages.Write, TimeProvider.System);
        var watch = new PlanWatch(action, id, moves, bar, TimeProvider.System);
        return await watch.FollowAsync(() => ShowCommand.ReadAsync(api, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    private JsonObject BodyOf(ParseResult parsed)
    {
        var allLocks = AllLocks is not null && parsed.GetValue(AllLocks);
        if (allLocks && parsed.GetValue(_locks)) throw new UsageException("Use either --locks or --all-locks.");

        var body = new JsonObject();
        if (parsed.GetValue(_locks)) body["locks"] = "with-slots";
        if (allLocks) body["locks"] = "all";
        if (parsed.GetValue(_pauseMax) is { } pause) body["pauseMaxSeconds"] = pause.TotalSeconds;
        if (parsed.GetValue(_dryRun)) body["dryRun"] = true;
        return body;
    }

    private static int End(string message)
    {
        Messages.Write(message);
        return ExitCodes.Done;
    }
}

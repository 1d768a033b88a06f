using System.Globalization;
using System.Text.Json.Nodes;
using Actors.Cli.Api;

namespace Actors.Cli.Store;

/// <summary>Follows a plan to its end. A plan disappears when it is complete and when it is cancelled, so the slots tell which.</summary>
internal sealed class PlanWatch(string action, string database, IReadOnlyList<JsonNode> moves, PlanBar bar, TimeProvider time)
{
    // One reading can be older than the plan, or see the databases at different instants.
    private const int ReadingsToConfirm = 4;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    // Enough for the restart of a silo.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(5);

    private int _readingsWithoutPlan;

    /// <summary>Returns the exit code.</summary>
    /// <param name="read">Reads the state of the store.</param>
    /// <param name="cancellationToken">Ends the wait, and not the plan.</param>
    internal async Task<int> FollowAsync(Func<Task<JsonNode>> read, CancellationToken cancellationToken)
    {
        var answeredAt = time.GetTimestamp();
        while (true)
        {
            try
            {
                var store = await read().ConfigureAwait(false);
                answeredAt = time.GetTimestamp();
                if (Observe(store) is { } exitCode) return exitCode;
            }
            catch (ApiException fault) when (fault.Retryable)
            {
                bar.Note("The server does not answer. Waiting for it: the plan continues while any silo runs.");
            }

            if (time.GetElapsedTime(answeredAt) > SilenceMax)
            {
                bar.Note($"No answer for {SilenceMax.TotalMinutes} minutes. The plan is stored: repeat the command to follow it again.");
                return ExitCodes.Unavailable;
            }

            await Task.Delay(Period, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Shows a state of the store. Returns the exit code if the plan has ended.</summary>
    internal int? Observe(JsonNode store)
    {
        if (store["plan"] is { } plan && IsOurs(plan))
        {
            _readingsWithoutPlan = 0;
            if (plan["cancelled"]!.GetValue<bool>()) return EndIncomplete();
            bar.Note(plan["obstacle"] is { } obstacle ? $"Obstacle: {$"{obstacle}".TrimEnd('.')}. The plan keeps trying." : null);
            bar.Show(plan["moved"]!.GetValue<int>(), plan["total"]!.GetValue<int>(), PlanText.Stage(plan["move"]));
            return null;
        }

        // The plan is stored in the databases, so it cannot be seen without them.
        var databases = store["databases"]!.AsArray().OfType<JsonNode>().ToList();
        if (databases.Find(IsInvolvedAndDown) is { } down)
        {
            bar.Note($"The database '{down["id"]}' is down. Waiting for it.");
            return null;
        }

        if (moves.All(move => HasLeft(move, databases)) && store["fault"] is null)
        {
            var next = action == "drain" ? " 'actors store show' has the next step." : "";
            bar.Note($"The database '{database}' is {action}ed.{next}");
            return ExitCodes.Done;
        }

        return ++_readingsWithoutPlan < ReadingsToConfirm ? null : EndIncomplete();
    }

    private int EndIncomplete()
    {
        bar.Note("The plan was cancelled before all slots had moved. See 'actors store show'. To continue, repeat the command.");
        return ExitCodes.Conflict;
    }

    private bool IsOurs(JsonNode plan)
        => $"{plan["action"]}" == action && string.Equals($"{plan["database"]}", database, StringComparison.OrdinalIgnoreCase);

    private bool IsInvolvedAndDown(JsonNode one)
        => !one["healthy"]!.GetValue<bool>() && moves.Any(move => IsEnd(move, "from", one) || IsEnd(move, "to", one));

    private static bool IsEnd(JsonNode move, string end, JsonNode one) => $"{move[end]}" == $"{one["id"]}";

    private static bool HasLeft(JsonNode move, List<JsonNode> databases)
    {
        var source = databases.Find(one => IsEnd(move, "from", one));
        return !Remain("slots") && !Remain("lockSlots");

        bool Remain(string member) => SlotsOf(move[member]).Intersect(SlotsOf(source?[member])).Any();
    }

    /// <summary>Reads a list such as "0-511,700".</summary>
    private static IEnumerable<int> SlotsOf(JsonNode? list)
        => from range in $"{list}".Split(',', StringSplitOptions.RemoveEmptyEntries)
           let ends = Array.ConvertAll(range.Split('-'), end => int.Parse(end, CultureInfo.InvariantCulture))
           from slot in Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)
           select slot;
}

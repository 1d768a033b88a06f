using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary>Reads the state of a server's store, and says what it means.</summary>
internal static class StoreHealth
{
    // A daily backup, and time to finish it. The alert ActorsBackupOld and the console use the same age.
    private static readonly TimeSpan BackupAgeMax = TimeSpan.FromHours(26);

    internal static async Task<JsonNode> ReadAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/store"), cancellationToken).ConfigureAwait(false);
        return answer.With("databases");
    }

    internal static IEnumerable<Finding> Examine(JsonNode store)
    {
        var databases = store["databases"]!.AsArray().OfType<JsonNode>().ToList();
        var down = databases.FindAll(database => !database["healthy"]!.GetValue<bool>());
        var plan = store["plan"];
        foreach (var database in databases)
        {
            var isInPlan = plan is not null && $"{plan["database"]}" == $"{database["id"]}";
            if (down.Contains(database) && $"{database["role"]}" != "removed") yield return ExamineDown(database);
            else if (!isInPlan && ExamineRole(database) is { } finding) yield return finding;
        }

        var used = databases.Where(database => $"{database["role"]}" != "removed");
        foreach (var finding in used.SelectMany(UsageHealth.Examine)) yield return finding;

        if (store["fault"] is { } fault) yield return new Finding(Alert.StoreFault, $"{fault}", Advice: null);
        if (plan is not null) yield return ExaminePlan(plan);

        if (ExamineRecovery(store) is { } recovery) yield return recovery;
        if (down.Count < databases.Count) yield return ExamineBackup(store);
    }

    private static Finding? ExamineRecovery(JsonNode store)
    {
        if (store["paused"]?.GetValue<bool>() is true)
        {
            return new Finding(
                Alert.StorePaused,
                "The store was restored and is paused. Timers, schedules, sagas, deliveries and leases wait.",
                "See what is due: actors store resume --dry-run");
        }

        if (store["holdSeconds"]!.GetValue<long>() is > 0 and var seconds)
        {
            return new Finding(
                Alert.StoreRecovered,
                $"The store was restored. No lock, role or partition is granted for about {seconds} seconds.",
                "Wait. If nobody has restored it, check whether its database has failed over and lost writes.");
        }

        if (store["epoch"]!.GetValue<long>() == 0) return null;
        var when = store["recoveredAt"] is { } at ? $" at {at.GetValue<DateTimeOffset>():u}" : "";
        var text = $"The store was recovered{when}, after a restore or a failover. Its hold has ended.";
        return new Finding(Alert: null, text, Advice: null);
    }

    private static Finding ExamineDown(JsonNode database)
    {
        var name = $"{database["id"]}" is { Length: > 0 } id ? $"The database '{id}'" : "A database in the settings";
        var effect = $"{database["role"]}" switch
        {
            "spare" => "It is a spare, so no request needs it.",
            "drained" => "It is drained, but its events are unavailable until it answers.",
            _ when $"{database["slots"]}" is { Length: > 0 } slots
                => $"Until it answers, the records of the slots {slots}, lists and events are unavailable.",
            _ => "Until it answers, any locks and events that it has are unavailable.",
        };
        var isMember = $"{database["role"]}" is "member" or "drained";
        if (isMember && $"{database["slots"]}".Length == 0)
        {
            effect += $" If it is lost: {Shell.Command("actors store give-up", $"{database["id"]}")}";
        }

        var text = $"{name} is down: {database["fault"]?.ToString().TrimEnd('.')}.";
        return new Finding(Alert.DatabaseDown, text, $"Check it. {effect}");
    }

    /// <summary>Returns the next step for a database that is on its way into the store or out of it.</summary>
    private static Finding? ExamineRole(JsonNode database)
    {
        var id = $"{database["id"]}";
        return $"{database["role"]}" switch
        {
            "spare" => Next("is a spare", $"To use it: {Shell.Command("actors store add", id)}"),
            "drained" => Next("is drained", $"When its events have expired: {Shell.Command("actors store remove", id)}"),
            "removed" => Next("was removed", "Delete its address from the settings of every silo."),
            "member" when $"{database["slots"]}".Length == 0 && $"{database["lockSlots"]}".Length > 0
                => Next("has only locks", $"To move them: {Shell.Command("actors store drain --locks", id)}"),
            _ => null,
        };

        Finding Next(string state, string advice) => new(Alert: null, $"The database '{id}' {state}.", advice);
    }

    private static Finding ExaminePlan(JsonNode plan) => plan["obstacle"] is { } obstacle
        ? new Finding(
            Alert.StorePlanBlocked,
            $"The plan to {plan["action"]} '{plan["database"]}' has an obstacle: {$"{obstacle}".TrimEnd('.')}.",
            "It continues when the cause is gone. To end it: actors store cancel")
        : new Finding(Alert: null, PlanText.Progress(plan), Advice: null);

    private static Finding ExamineBackup(JsonNode store)
    {
        if (store["backupAgeSeconds"]?.GetValue<long>() is not { } seconds)
        {
            // No problem: the store may be for development, or have backups by other means.
            const string advice = "Run 'actors store backup DIR --keep 7' every day, unless other tools back up the store.";
            return new Finding(Alert: null, "No backup is recorded.", advice) { IsWarning = ProductionChecks.IsSqliteOrPostgres(store) };
        }

        var age = TimeSpan.FromSeconds(seconds);
        var text = $"The last backup is {Describe(age)} old.";
        return age > BackupAgeMax
            ? new Finding(Alert.BackupOld, text, "Check the job that runs 'actors store backup'.")
            : new Finding(Alert: null, text, Advice: null);
    }

    private static string Describe(TimeSpan age) => age switch
    {
        { TotalMinutes: < 2 } => "less than 2 minutes",
        { TotalHours: < 2 } => $"{age.TotalMinutes:0} minutes",
        _ => $"{age.TotalHours:0} hours",
    };

    /// <param name="Alert">Reports the same problem; null if the finding is none.</param>
    /// <param name="Text">What was found.</param>
    /// <param name="Advice">What to do.</param>
    internal sealed record Finding(Alert? Alert, string Text, string? Advice)
    {
        internal bool IsGood => Alert is null;

        /// <summary>Whether a good finding needs attention all the same. It does not change the exit code.</summary>
        internal bool IsWarning { get; init; }

        internal string Result => this switch
        {
            { IsGood: false } => "problem",
            { IsWarning: true } => "warning",
            _ => "ok",
        };
    }
}

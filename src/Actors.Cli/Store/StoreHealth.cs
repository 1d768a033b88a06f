using System.Text.Json.Nodes;
using Actors.Cli.Api;

namespace Actors.Cli.Store;

/// <summary>Reads the state of a server's store, and says what it means.</summary>
internal static class StoreHealth
{
    // A daily backup, and time to finish it. The alert ActorsBackupOld and the console use the same age.
    private static readonly TimeSpan BackupAgeMax = TimeSpan.FromHours(26);

    /// <summary>Returns null if the server is of a release without this route.</summary>
    internal static async Task<JsonNode?> ReadAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/store"), cancellationToken).ConfigureAwait(false);
            return answer.With("databases");
        }
        catch (ApiException refusal) when (refusal.Code == "not-found")
        {
            return null;
        }
    }

    internal static IEnumerable<Finding> Examine(JsonNode store)
    {
        var databases = store["databases"]!.AsArray().OfType<JsonNode>().ToList();
        var down = databases.FindAll(database => !database["healthy"]!.GetValue<bool>());
        foreach (var database in down)
        {
            yield return new Finding(
                IsGood: false,
                $"The database '{database["id"]}' is down: {database["fault"]?.ToString().TrimEnd('.')}.",
                $"Check it. Until it answers, the records of the slots {database["slots"]}, lists and events are unavailable.");
        }

        if (store["holdSeconds"]!.GetValue<long>() is > 0 and var seconds)
        {
            yield return new Finding(
                IsGood: false,
                $"The store was restored. No lock, role or partition is granted for about {seconds} seconds.",
                "Wait. If nobody has restored it, check whether its database has failed over and lost writes.");
        }

        if (down.Count < databases.Count) yield return ExamineBackup(store["backupAgeSeconds"]?.GetValue<long>());
    }

    private static Finding ExamineBackup(long? ageSeconds)
    {
        if (ageSeconds is not { } seconds)
        {
            // No problem: the store may be for development, or have backups by other means.
            return new Finding(IsGood: true, "No backup is recorded.", "Run 'actors store backup', unless other tools back up the store.");
        }

        var age = TimeSpan.FromSeconds(seconds);
        var text = $"The last backup is {(age.TotalHours < 2 ? $"{age.TotalMinutes:0} minutes" : $"{age.TotalHours:0} hours")} old.";
        return age > BackupAgeMax
            ? new Finding(IsGood: false, text, "Check the job that runs 'actors store backup'.")
            : new Finding(IsGood: true, text, Advice: null);
    }

    internal sealed record Finding(bool IsGood, string Text, string? Advice);
}

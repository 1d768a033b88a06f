using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Storage.Backups;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary><c>actors store restored</c>: recovers a store that another tool has restored.</summary>
internal static class RestoredCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var command = new Command("restored", "Run this after a restore by other tools, so that old leases end. It pauses the store.");
        var location = new LocationOptions(command);
        var recovery = new RecoveryOptions(command);
        command.SetDirectAction(global, async (parsed, progress) =>
            new JsonObject { ["epoch"] = await RunAsync(location.Find(parsed), recovery.Read(parsed), progress) });
        return command;
    }

    /// <summary>Returns the new epoch.</summary>
    internal static async Task<long> RunAsync(StoreLocation store, Recovery recovery, IProgress<StoreProgress> progress)
    {
        if (store.SqlitePath is { } path) return await RecoverFileAsync(path, recovery, progress);
        progress.Report(new StoreProgress("Checking the databases"));
        var (readable, absence) = PostgresBackup.RequireStore(store.Databases);
        using (var links = PostgresLinks.Open(readable)) PostgresPause.Mark(links);

        var epoch = await recovery.RunAsync(store.Databases, progress);
        if (absence is null) return epoch;

        // On its own, a member that was not recovered would issue its tokens again.
        var advice = "Only the other databases are recovered. Repeat the command when it answers, before you start the silos. "
            + "If it is lost, keep it stopped, start the silos, and run 'actors store give-up'.";
        throw new StoreTaskException(absence.Fault, $"{absence.Message}\n{advice}", absence);
    }

    private static async Task<long> RecoverFileAsync(string path, Recovery recovery, IProgress<StoreProgress> progress)
    {
        if (SqliteBackup.CheckSource(path) is { } retired) throw new StoreTaskException(StoreTaskFault.Conflict, retired.Explain(path));
        using var file = new FileToChange(path);
        CommandLock.RequireUnused(file.RealPath);
        return await recovery.RunAsync(file.RealPath, progress);
    }
}

using System.CommandLine;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary><c>actors store restore</c>: verifies a backup, loads it into an empty place, and recovers it.</summary>
internal static class RestoreCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var folder = new Argument<string>("DIR") { Description = "The folder of the backup." };
        const string Description = "Restores a backup into an empty folder or empty databases, paused. Stop the silos first.";
        var command = new Command("restore", Description) { folder };
        var location = new LocationOptions(command);
        var options = new RecoveryOptions(command);
        command.SetDirectAction(global, async (parsed, progress) =>
        {
            var (target, recovery) = (location.Find(parsed), options.Read(parsed));
            var backup = Backup.Open(Folders.Resolve(parsed.GetValue(folder)));
            var summary = backup.Summarize();
            summary["epoch"] = await RunAsync(backup, target, recovery, progress);
            return summary;
        });
        return command;
    }

    /// <summary>Returns the new epoch.</summary>
    internal static Task<long> RunAsync(Backup backup, StoreLocation target, Recovery recovery, IProgress<StoreProgress> progress)
    {
        if (ExplainMismatch(backup, target) is { } fault) throw new StoreTaskException(StoreTaskFault.Invalid, fault);
        return target.SqlitePath is { } path
            ? ToSqliteAsync(backup, path, recovery, progress)
            : ToPostgresAsync(backup, target.Databases, recovery, progress);
    }

    private static string? ExplainMismatch(Backup backup, StoreLocation target)
    {
        var count = backup.Manifest.Databases.Count;
        return (backup.IsSqlite, target.Databases.Count) switch
        {
            (true, 0) => null,
            (true, _) => "This is a backup of SQLite, but the target is PostgreSQL. Use --data, and then 'actors store import'.",
            (false, 0) => "This is a backup of PostgreSQL, but the target is SQLite. Use --database, or the environment of the silos.",
            (false, var given) when given > count
                => $"The backup has {count} database(s), but the target has {given}. Nothing was changed. Name only {count} empty one(s), "
                    + "each with --database. Before the silos start, take the others out of the settings, or drop their schema 'actors'.",
            (false, var given) when given != count => $"The backup has {count} database(s), but the target has {given}. Use as many.",
            _ => null,
        };
    }

    private static async Task<long> ToSqliteAsync(Backup backup, string path, Recovery recovery, IProgress<StoreProgress> progress)
    {
        using var restore = new SqliteRestore(path);
        restore.Mark();
        Folders.Flush(Path.GetDirectoryName(path)!);
        Verify(backup, progress, restore.Unmark);
        using (new FileProgress(progress, $"Restoring '{path}'", restore.Draft)) restore.Load(backup.PathOf(0));
        var epoch = await recovery.RunAsync(restore.Draft, progress);
        restore.Complete();
        Folders.Flush(Path.GetDirectoryName(path)!);
        return epoch;
    }

    private static async Task<long> ToPostgresAsync(
        Backup backup, IReadOnlyList<PostgresStorageOptions> databases, Recovery recovery, IProgress<StoreProgress> progress)
    {
        var manifest = backup.Manifest;
        progress.Report(new StoreProgress("Checking the databases"));
        using var restore = new PostgresRestore(databases, $"{manifest.Id}", [.. manifest.Databases.Select(part => part.Contents)]);
        restore.Mark();
        Verify(backup, progress, restore.Unmark);
        foreach (var index in Enumerable.Range(0, databases.Count).Where(index => !restore.IsLoaded(index)))
        {
            var step = $"Restoring database {index + 1} of {databases.Count}";
            progress.Report(new StoreProgress(step));
            restore.Load(index, backup.DumpOf(index), rows => progress.Report(new StoreProgress(step, $"{rows:N0} rows")));
        }

        restore.Pause();
        restore.Open();
        return await recovery.RunAsync(databases, progress);
    }

    private static void Verify(Backup backup, IProgress<StoreProgress> progress, Action unmark)
    {
        try
        {
            backup.Verify(progress);
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            unmark();
            throw;
        }
    }
}

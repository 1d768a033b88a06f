using System.CommandLine;
using System.Globalization;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary><c>actors store backup</c>: copies a store while it is in use.</summary>
internal static class BackupCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var folder = new Argument<string>("DIR") { Description = "A new or empty folder." };
        var command = new Command("backup", "Copies the store into a folder, while the silos keep running.") { folder };
        var location = new LocationOptions(command);
        command.SetDirectAction(global, (parsed, progress) =>
            Task.FromResult(Run(location.Find(parsed), Folders.Resolve(parsed.GetValue(folder)), progress).Summarize()));
        return command;
    }

    internal static Backup Run(StoreLocation store, string folder, IProgress<StoreProgress> progress)
    {
        try
        {
            var manifest = store.SqlitePath is { } path
                ? FromSqlite(path, folder, progress)
                : FromPostgres(store.Databases, folder, progress);
            return new Backup(folder, manifest);
        }
        catch (UnauthorizedAccessException fault)
        {
            throw Paths.Denied(folder, fault);
        }
        catch (IOException fault)
        {
            throw new StoreTaskException(
                StoreTaskFault.Failed, $"The backup cannot be written: {fault.Message}\nCheck the free space and your rights.", fault);
        }
    }

    private static BackupManifest FromSqlite(string path, string folder, IProgress<StoreProgress> progress)
    {
        if (SqliteBackup.CheckSource(path) is { } retirement)
        {
            Messages.Write(
                $"The file '{path}' is retired, so this backup lacks all that was written to {retirement.Place} since the import. "
                + "Stop the silos of that database for good before you restore it.");
        }

        using var draft = new BackupDraft(folder);
        var name = BackupManifest.FileOf(BackupManifest.Sqlite, 0);
        draft.Create(name).Dispose();

        var now = DateTimeOffset.UtcNow;
        DatabaseContents contents;
        using (new FileProgress(progress, $"Copying '{path}'", draft.PathOf(name))) contents = SqliteBackup.Copy(path, draft.PathOf(name));
        var manifest = new BackupManifest(
            BackupManifest.CurrentFormat, Guid.NewGuid(), now, BackupManifest.Sqlite, [draft.Seal(name, contents)]);
        draft.Complete(manifest);
        Record(now, time => SqliteBackup.RecordBackup(path, time));
        return manifest;
    }

    private static BackupManifest FromPostgres(
        IReadOnlyList<PostgresStorageOptions> databases, string folder, IProgress<StoreProgress> progress)
    {
        progress.Report(new StoreProgress("Checking the databases"));
        using var source = new PostgresBackup(databases);
        for (var index = 0; index < source.Count; index++)
        {
            foreach (var other in source.FindOthers(index))
            {
                Messages.Write($"Not in the backup of database {index + 1}, because it is no part of the store: {other}");
            }
        }

        using var draft = new BackupDraft(folder);
        progress.Report(new StoreProgress("Taking a snapshot"));
        var now = source.Cut();

        List<BackupPart> parts = [];
        for (var index = 0; index < source.Count; index++)
        {
            var name = BackupManifest.FileOf(BackupManifest.Postgres, index);
            DatabaseContents contents;
            using (var file = draft.Create(name))
            using (new FileProgress(progress, $"Dumping database {index + 1} of {source.Count}", file.Name))
            {
                contents = source.Dump(index, file);
            }

            parts.Add(draft.Seal(name, contents) with { PgDump = source.DumpVersionOf(index) });
        }

        var manifest = new BackupManifest(BackupManifest.CurrentFormat, Guid.NewGuid(), now, BackupManifest.Postgres, parts);
        draft.Complete(manifest);
        progress.Report(new StoreProgress("Recording the time of the backup"));
        Record(now, source.RecordBackup);
        return manifest;
    }

    /// <summary>A user who may only read can still make backups.</summary>
    private static void Record(DateTimeOffset now, Action<string> record)
    {
        try
        {
            record(now.UtcDateTime.ToString("O", CultureInfo.InvariantCulture));
        }
        catch (StoreTaskException fault)
        {
            Messages.Write($"The backup is complete, but the store will not show its time. {fault.Message}");
        }
    }
}

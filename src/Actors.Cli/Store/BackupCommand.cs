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
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new StoreTaskException(
                StoreTaskFault.Failed, $"The backup cannot be written: {fault.Message}\nCheck the free space and your rights.", fault);
        }
    }

    private static BackupManifest FromSqlite(string path, string folder, IProgress<StoreProgress> progress)
    {
        SqliteBackup.CheckSource(path);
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
        using var source = new PostgresBackup(databases);
        using var draft = new BackupDraft(folder);
        progress.Report(new StoreProgress("Taking a snapshot"));
        var now = source.Cut();

        List<BackupPart> parts = [];
        for (var index = 0; index < databases.Count; index++)
        {
            var name = BackupManifest.FileOf(BackupManifest.Postgres, index);
            DatabaseContents contents;
            using (var file = draft.Create(name))
            using (new FileProgress(progress, $"Dumping database {index + 1} of {databases.Count}", file.Name))
            {
                contents = source.Dump(index, file);
            }

            parts.Add(draft.Seal(name, contents) with { PgDump = source.DumpVersionOf(index) });
        }

        var manifest = new BackupManifest(BackupManifest.CurrentFormat, Guid.NewGuid(), now, BackupManifest.Postgres, parts);
        draft.Complete(manifest);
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

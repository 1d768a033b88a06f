using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Actors.Cli.Input;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Sqlite;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary>A folder with a complete backup.</summary>
internal sealed class Backup(string folder, BackupManifest manifest)
{
    private readonly Dictionary<int, PostgresProgram> _pgRestores = [];

    internal string Folder => folder;

    internal BackupManifest Manifest => manifest;

    internal bool IsSqlite => manifest.Provider == BackupManifest.Sqlite;

    /// <summary>Reads the manifest, and none of the other files.</summary>
    internal static Backup Open(string folder)
    {
        var path = Path.Combine(folder, BackupManifest.FileName);
        if (!Paths.Exists(path)) throw ExplainMissing(folder);
        Paths.RequireReadable(path);
        try
        {
            return new Backup(folder, BackupManifest.Parse(
                InputFile.Read($"'{path}'", () => InputFile.Open(path), BackupManifest.BytesMax)));
        }
        catch (FormatException fault)
        {
            throw new StoreTaskException(StoreTaskFault.Failed, $"'{path}' {fault.Message}", fault);
        }
    }

    internal string PathOf(int index) => Path.Combine(folder, manifest.Databases[index].File);

    internal DumpFile DumpOf(int index)
    {
        // On Debian, 0.3.0 could record an earlier version than the one that wrote the file.
        var major = Math.Max(manifest.Databases[index].PgDump, DumpHeader.ReadWriter(PathOf(index)));
        if (!_pgRestores.TryGetValue(major, out var program))
        {
            _pgRestores[major] = program = PostgresProgram.Find("pg_restore", major, PostgresProgram.UsualFolders());
        }

        return new DumpFile(PathOf(index), program);
    }

    /// <summary>Reads every file through, and compares it with the manifest.</summary>
    internal void Verify(IProgress<StoreProgress> progress)
    {
        if (IsSqlite) DevCommand.RequireSqlite();
        foreach (var (index, part) in manifest.Databases.Index())
        {
            var step = $"Verifying {part.File}";
            progress.Report(new StoreProgress(step));
            CheckSchema(index);
            CheckBytes(index);
            var contents = IsSqlite
                ? SqliteBackup.Read(PathOf(index))
                : DumpOf(index).Read(rows => progress.Report(new StoreProgress(step, $"{rows:N0} rows")));
            if (contents.DifferenceFrom(part.Contents) is { } difference) throw Damaged(index, $"{difference}, which the manifest says");
        }
    }

    internal JsonObject Summarize() => new()
    {
        ["folder"] = folder,
        ["createdAt"] = manifest.CreatedAt.ToString("O", CultureInfo.InvariantCulture),
        ["provider"] = manifest.Provider,
        ["databases"] = manifest.Databases.Count,
        ["records"] = manifest.Databases.Sum(part => part.Contents.Rows["record"]),
        ["events"] = manifest.Databases.Sum(part => part.Contents.Rows["event"]),
        ["bytes"] = manifest.Databases.Sum(part => part.Bytes),
    };

    private static StoreTaskException ExplainMissing(string folder) => File.Exists(Path.Combine(folder, BackupDraft.UnfinishedName))
        ? new StoreTaskException(
            StoreTaskFault.Failed, $"The backup in '{folder}' is not finished: it still runs, or was killed. Use another.")
        : new StoreTaskException(
            StoreTaskFault.NotFound,
            $"There is no backup in '{folder}': {BackupManifest.FileName} is missing. Use the folder of 'actors store backup'."
                + (NameBackups(folder) ?? NameBackups(Path.GetDirectoryName(folder))));

    /// <summary>Returns a sentence with the backups in a folder, or null if it has none.</summary>
    private static string? NameBackups(string? folder)
    {
        if (!Directory.Exists(folder)) return null;
        var names = Directory.EnumerateDirectories(folder, "*", new EnumerationOptions { IgnoreInaccessible = true })
            .Where(path => File.Exists(Path.Combine(path, BackupManifest.FileName)))
            .Select(Path.GetFileName)
            .Order(StringComparer.Ordinal)
            .ToList();
        return names.Count == 0 ? null : $" '{folder}' has these backups: {string.Join(", ", names)}.";
    }

    private void CheckSchema(int index)
    {
        var (schema, latest) = (manifest.Databases[index].Contents.Schema, IsSqlite ? SqliteSchema.Latest : PostgresSchema.Latest);
        if (SchemaVersion.TryParse(schema, latest, out _)) return;
        throw new StoreTaskException(
            StoreTaskFault.Failed,
            $"'{PathOf(index)}' has schema version {schema}, but this program supports only up to {latest}. Use a newer 'actors'.");
    }

    private void CheckBytes(int index)
    {
        var part = manifest.Databases[index];
        if (!Paths.Exists(PathOf(index))) throw Damaged(index, "is missing");
        Paths.RequireReadable(PathOf(index));
        using var file = File.OpenRead(PathOf(index));
        if (file.Length != part.Bytes)
        {
            throw Damaged(index, $"has {file.Length} bytes instead of {part.Bytes}, so it is truncated or belongs to another backup");
        }

        if (!Convert.ToHexString(SHA256.HashData(file)).Equals(part.Sha256, StringComparison.OrdinalIgnoreCase))
        {
            throw Damaged(index, "has another SHA-256 than the manifest says, so it was changed or belongs to another backup");
        }
    }

    private StoreTaskException Damaged(int index, string how)
        => new(StoreTaskFault.Failed, $"'{PathOf(index)}' {how}. Copy the whole backup again, or use another one.");
}

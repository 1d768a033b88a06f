using Actors.Storage.Backups;
using Actors.Storage.Sqlite.Import;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Backups;

/// <summary>Copies a SQLite store beside its running node, and checks such copies.</summary>
internal static class SqliteBackup
{
    private const int DiskFull = 13;

    /// <summary>Throws unless the file is a store that this build knows. Returns its retirement, if it has one.</summary>
    internal static Retirement? CheckSource(string path)
    {
        var missing = new StoreTaskException(
            StoreTaskFault.NotFound, $"There is no store in '{path}'. Use --data for the node's folder, or --database for PostgreSQL.");
        if (!Paths.Exists(path)) throw missing;

        var meta = Use(path, SqliteOpenMode.ReadOnly, file => file.ReadMeta());
        var retirement = Retirement.Parse(meta.GetValueOrDefault(Retirement.Key), path);
        var schema = retirement?.SchemaText ?? meta.GetValueOrDefault("schema") ?? throw missing;
        if (SchemaVersion.TryParse(schema, SqliteSchema.Latest, out _)) return retirement;
        throw new StoreTaskException(
            StoreTaskFault.Conflict, SchemaVersion.ExplainUnknown($"The file '{path}'", schema, SqliteSchema.Latest));
    }

    /// <summary>Writes one snapshot of a store into an empty file.</summary>
    internal static DatabaseContents Copy(string path, string copy)
    {
        try
        {
            using (var source = new SqliteFile(path, SqliteOpenMode.ReadOnly)) source.Run("vacuum into $1", copy);
            using var file = new SqliteFile(copy, SqliteOpenMode.ReadWrite);

            // The copy is of no use until it is complete, so it needs no journal. The mark recovers it, however it is put in place.
            file.Run("pragma journal_mode = off");
            file.SetMeta(MetaKeys.Restored, "backup");
            if (Retirement.Parse(file.ReadMeta().GetValueOrDefault(Retirement.Key), path) is { } retirement)
            {
                file.SetMeta("schema", retirement.SchemaText);
                file.Run("delete from meta where key = $1", Retirement.Key);
            }

            return file.ReadContents();
        }
        catch (SqliteException fault)
        {
            var advice = fault.SqliteErrorCode == DiskFull ? " Free some space, or use another disk." : "";
            throw new StoreTaskException(StoreTaskFault.Failed, $"'{path}' cannot be copied to '{copy}'. {fault.Message}{advice}", fault);
        }
    }

    /// <summary>Records the time of a complete backup in its source.</summary>
    internal static void RecordBackup(string path, string time) => Use(path, SqliteOpenMode.ReadWrite, file =>
    {
        // The node's commits wait for this one, so it neither waits for the disk nor makes a checkpoint.
        file.Run("pragma synchronous = normal; pragma wal_autocheckpoint = 0; pragma busy_timeout = 5000");
        file.SetMeta(MetaKeys.BackupAt, time);
        return true;
    });

    /// <summary>Reads a copy through.</summary>
    internal static DatabaseContents Read(string copy) => Use(copy, SqliteOpenMode.ReadOnly, file =>
    {
        var verdict = (string?)file.Run("pragma integrity_check(1)");
        if (verdict == "ok") return file.ReadContents();
        throw new StoreTaskException(StoreTaskFault.Failed, $"The file '{copy}' is damaged: {verdict}. Use another backup.");
    });

    private static T Use<T>(string path, SqliteOpenMode mode, Func<SqliteFile, T> use)
    {
        try
        {
            using var file = new SqliteFile(path, mode);
            return use(file);
        }
        catch (SqliteException fault)
        {
            // SQLite does not say why it cannot open a file.
            if (fault.SqliteErrorCode == SQLitePCL.raw.SQLITE_CANTOPEN) Paths.RequireReadable(path);
            throw new StoreTaskException(
                StoreTaskFault.Failed, $"The file '{path}' cannot be used. {fault.Message} Check its path and your rights.", fault);
        }
    }
}

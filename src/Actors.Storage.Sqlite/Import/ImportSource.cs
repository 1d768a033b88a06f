using Actors.Hosting;
using Actors.Storage.Backups;
using Actors.Storage.Import;
using Actors.Storage.Sqlite.Backups;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Import;

/// <summary>The file of an import. No other process can use it until this is disposed.</summary>
internal sealed class ImportSource : IDisposable
{
    private static readonly string[] CopiedMeta =
        ["id", "slots", "slot_hash", "feed_floor", MetaKeys.Epoch, MetaKeys.Hold, MetaKeys.Restored, MetaKeys.Encrypted];

    private readonly FileStream _owner;
    private readonly SqliteSession _session;

    private ImportSource(string path, FileStream owner, SqliteSession session) => (Path, _owner, _session) = (path, owner, session);

    internal string Path { get; }

    /// <summary>Null unless an import has retired the file.</summary>
    internal Retirement? Retirement => Retirement.Parse(SqliteSchema.Meta(_session, Retirement.Key), Path);

    /// <summary>The number of the schema, apart from a retirement.</summary>
    internal int Schema => Retirement?.Schema ?? SqliteSchema.ReadVersion(_session, Path);

    /// <summary>The highest position that an event ever had.</summary>
    internal long LastPosition => (long?)_session.Scalar("select seq from sqlite_sequence where name = 'event'") ?? 0;

    /// <exception cref="StoreTaskException">The file is missing, is no store, or is in use.</exception>
    /// <exception cref="SqliteException">The file is damaged, or cannot be written.</exception>
    internal static ImportSource Open(string path)
    {
        if (!Paths.Exists(path))
        {
            throw new StoreTaskException(
                StoreTaskFault.NotFound, $"There is no file '{path}'. Name the file actors.db in the node's folder (Actors:Data).");
        }

        FileStream? owner = null;
        SqliteSession? session = null;
        try
        {
            if (StoreFile.Inspect(path) is null)
            {
                throw new StoreTaskException(
                    StoreTaskFault.Invalid,
                    $"The file '{path}' is not a store of Actors. Name the file actors.db in the node's folder (Actors:Data).");
            }

            owner = CommandLock.Take(path);
            session = new SqliteSession(path);
            CommandLock.Exclude(session, path);
            return new ImportSource(path, owner, session);
        }
        catch (Exception exception)
        {
            session?.Dispose();
            owner?.Dispose();
            if (exception is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_BUSY }) throw CommandLock.InUse(path, exception);
            if (exception is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_CANTOPEN }) RequireAccess(path);
            throw;
        }
    }

    /// <summary>Refuses a damaged file, and upgrades one of an earlier release as a node would.</summary>
    internal void Prepare()
    {
        if (_session.Scalar("pragma quick_check(1)") is string fault and not "ok")
        {
            throw new StoreTaskException(
                StoreTaskFault.Failed,
                $"The file '{Path}' is damaged: {fault.ReplaceLineEndings(" ")}. Restore a backup, and import that.");
        }

        // A retired file was upgraded before, but perhaps by an earlier release.
        if (Retirement is null) SqliteSchema.Migrate(_session, Path, SlotRange.All);
        if (Schema > SqliteSchema.Latest)
        {
            throw new ActorsSetupException(SchemaVersion.ExplainUnknown($"The file '{Path}'", $"{Schema}", SqliteSchema.Latest));
        }

        SqliteSchema.AddEventMetadata(_session);
    }

    /// <summary>Returns the entries of <c>meta</c> that describe the data, and not the file or its backups.</summary>
    internal IEnumerable<(string Key, string Value)> ReadMeta()
    {
        var leases = _session.Rows("select key from meta where instr(key, $1) = 1", row => row.GetString(0), MetaKeys.LeaseMinutes);
        foreach (var key in CopiedMeta.Concat(leases.ToList()))
        {
            if (SqliteSchema.Meta(_session, key) is { } value) yield return (key, value);
        }
    }

    internal long Count(ImportTable table) => (long)_session.Scalar($"select count(*) from {table.Name}")!;

    /// <summary>Reads the rows one at a time.</summary>
    /// <exception cref="StoreTaskException">PostgreSQL cannot store a value.</exception>
    internal IEnumerable<object?[]> Read(ImportTable table)
    {
        // A file that an earlier release has retired is not migrated, so it can lack nullable columns.
        var stored = _session.Rows("select name from pragma_table_info($1)", row => row.GetString(0), table.Name).ToHashSet();
        var columns = table.Columns.Select(ExpressionOf);
        return _session.Rows($"select {string.Join(", ", columns)} from {table.Name}", row => ImportValues.ReadRow(row, table));

        string ExpressionOf(ImportColumn column)
        {
            if (column.Type == ImportType.Transaction) return "0";
            return stored.Contains(column.Name) ? column.Name : "null";
        }
    }

    internal void Retire(Retirement retirement) => retirement.Write(_session);

    public void Dispose()
    {
        _session.Dispose();
        _owner.Dispose();
    }

    /// <summary>SQLite does not say why it cannot open a file.</summary>
    private static void RequireAccess(string path)
    {
        Paths.RequireReadable(path);
        CommandLock.Take(path).Dispose();
    }
}

using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>A connection with its prepared statements. Parameters are named $1, $2, ... in order. Only one thread may use it.</summary>
internal sealed class SqliteSession : IDisposable
{
    private static readonly string[] Names = [.. Enumerable.Range(1, 16).Select(number => $"${number}")];

    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, SqliteCommand> _commands = new(StringComparer.Ordinal);
    private HotUpdate? _hotUpdate;

    internal SqliteSession(string path)
    {
        // No pool, so that the file is closed with the session. The timeout applies to other writers, such as a backup.
        _connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false, DefaultTimeout = 5 }.ToString());
        try
        {
            _connection.Open();
            // FULL: a commit is on the disk before it is acknowledged, also if the power fails.
            Once("pragma busy_timeout = 5000; pragma journal_mode = wal; pragma synchronous = full; pragma temp_store = memory");
            // A purge relies on this for what is freed, and clears only the rest. See Erasure/README.md.
            Once("pragma secure_delete = on");
            // On macOS, a plain fsync leaves the data in the cache of the disk. Other systems ignore these.
            Once("pragma fullfsync = on; pragma checkpoint_fullfsync = on");
            // Otherwise the log keeps the size of the largest transaction, such as a migration, until the node stops.
            Once($"pragma journal_size_limit = {64 * 1024 * 1024}");
        }
        catch (SqliteException)
        {
            _connection.Dispose();
            throw;
        }
    }

    /// <summary>Runs a statement, which is kept for the next use. Returns the number of changed rows.</summary>
    internal int Execute(string sql, params ReadOnlySpan<object?> arguments) => Prepared(sql, arguments).ExecuteNonQuery();

    /// <summary>Runs the statement for writes that change only the state.</summary>
    internal bool UpdateState(RecordWrite write, long updatedAt) => (_hotUpdate ??= new HotUpdate(_connection)).Execute(write, updatedAt);

    /// <summary>Runs a query, which is kept for the next use. Dispose the reader before that.</summary>
    internal SqliteDataReader Query(string sql, params ReadOnlySpan<object?> arguments) => Prepared(sql, arguments).ExecuteReader();

    /// <summary>Runs a query when it is enumerated, and reads only the rows that are taken.</summary>
    internal IEnumerable<T> Rows<T>(string sql, Func<SqliteDataReader, T> read, params object?[] arguments)
    {
        using var row = Query(sql, arguments);
        while (row.Read()) yield return read(row);
    }

    internal object? Scalar(string sql, params ReadOnlySpan<object?> arguments) => Prepared(sql, arguments).ExecuteScalar();

    /// <summary>Runs statements without keeping them.</summary>
    internal void Once(string sql)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    /// <summary>Rewrites the file without its free space. The copy is on the disk, because it can be larger than the memory.</summary>
    internal void Vacuum()
    {
        Once("pragma temp_store = file");
        try
        {
            Once("vacuum");
        }
        finally
        {
            Once("pragma temp_store = memory");
        }
    }

    /// <summary>Runs several reads on one snapshot.</summary>
    internal T Snapshot<T>(Func<T> read)
    {
        Execute("begin");
        try
        {
            return read();
        }
        finally
        {
            Execute("commit");
        }
    }

    /// <summary>Runs one durable transaction. If this throws before the commit was tried, nothing was written.</summary>
    internal T Transaction<T>(Func<T> write)
    {
        Execute("begin immediate");
        try
        {
            var result = write();
            Execute("commit");
            return result;
        }
        catch
        {
            Rollback();
            throw;
        }
    }

    public void Dispose()
    {
        _hotUpdate?.Dispose();
        foreach (var command in _commands.Values) command.Dispose();
        _connection.Dispose();
    }

    private void Rollback()
    {
        // SQLite has already rolled back after some errors, such as a full disk.
        if (SQLitePCL.raw.sqlite3_get_autocommit(_connection.Handle) == 0) Execute("rollback");
    }

    private SqliteCommand Prepared(string sql, ReadOnlySpan<object?> arguments)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            command = _connection.CreateCommand();
            command.CommandText = sql;
            for (var i = 0; i < arguments.Length; i++) command.Parameters.Add(new SqliteParameter { ParameterName = Names[i] });
            _commands.Add(sql, command);
        }

        for (var i = 0; i < arguments.Length; i++) command.Parameters[i].Value = arguments[i] ?? DBNull.Value;
        return command;
    }
}

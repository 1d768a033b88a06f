using Actors.Storage.Backups;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Backups;

/// <summary>A connection to an existing file. Unlike <see cref="SqliteSession"/>, opening it creates and changes nothing.</summary>
internal sealed class SqliteFile : IDisposable
{
    private readonly SqliteConnection _connection;

    internal SqliteFile(string path, SqliteOpenMode mode, int waitSeconds = 10)
    {
        var address = new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = false, DefaultTimeout = waitSeconds };
        _connection = new SqliteConnection(address.ToString());
        _connection.Open();
    }

    internal object? Run(string sql, params string[] arguments)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (index, argument) in arguments.Index()) command.Parameters.AddWithValue($"${index + 1}", argument);
        return command.ExecuteScalar();
    }

    /// <summary>Returns no entries if the file is not a store.</summary>
    internal Dictionary<string, string> ReadMeta()
    {
        Dictionary<string, string> meta = [];
        if (Run("select 1 from sqlite_schema where name = 'slot_floor'") is null) return meta;
        using var command = new SqliteCommand("select key, value from meta", _connection);
        using var reader = command.ExecuteReader();
        while (reader.Read()) meta[reader.GetString(0)] = reader.GetString(1);
        return meta;
    }

    internal void SetMeta(string key, string value)
        => Run("insert into meta values ($1, $2) on conflict (key) do update set value = excluded.value", key, value);

    internal DatabaseContents ReadContents() => DatabaseContents.Of(ReadMeta(), table => (long)Run($"select count(*) from {table}")!);

    public void Dispose() => _connection.Dispose();
}

using Actors.Storage;
using Microsoft.Data.Sqlite;

namespace Actors.Benchmarks.Backlogs;

/// <summary>Fills a SQLite store with copies of one job. Its triggers write the tags.</summary>
internal sealed class SqliteBacklog(string path) : IDisposable
{
    private readonly SqliteConnection _connection = new($"Data Source={path};Pooling=false");

    /// <summary>Keeps the row as it is now, because the application can change it while it stops.</summary>
    internal void KeepOriginal(Guid id)
    {
        _connection.Open();
        Execute($"create temp table original as select * from record where key = '{id}'");
    }

    /// <summary>The application must not run meanwhile.</summary>
    internal void Copy(int copies)
    {
        _connection.CreateFunction("slot_of", (string key) => Slots.Of(key));
        var rows = Execute(
            $"""
            with recursive numbers (number) as (select 0 union all select number + 1 from numbers limit {copies}),
                copies (copy_key) as (select printf('00000000-0000-0000-0000-%012d', number) from numbers)
            insert into record (kind, key, slot, version, state, status, tags, due_at, updated_at, start, ready_at, lane)
            select kind, copy_key, slot_of(copy_key), version, state, status, tags, due_at, updated_at, start, ready_at, lane
            from original, copies
            """);
        _connection.Close();
        if (rows != copies) throw new InvalidOperationException($"The backlog has {rows} rows, instead of {copies}.");
    }

    public void Dispose() => _connection.Dispose();

    private int Execute(string sql)
    {
        using var command = new SqliteCommand(sql, _connection);
        return command.ExecuteNonQuery();
    }
}

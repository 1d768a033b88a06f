using Actors.Storage;
using Actors.Tests.Support;
using Npgsql;
using NpgsqlTypes;

namespace Actors.Benchmarks.Backlogs;

/// <summary>Fills an application's database with copies of one job, timer or saga, and tells how much is written to it.</summary>
internal sealed class BacklogDatabase(PostgresServer server) : IAsyncDisposable
{
    private readonly NpgsqlConnection _connection = new($"{server.ConnectionString};Pooling=false;Command Timeout=1800");
    private CopiedTable[] _tables = [];

    internal Task OpenAsync(CancellationToken cancellationToken) => _connection.OpenAsync(cancellationToken);

    /// <summary>Keeps the rows as they are now, because the application can change them while it stops.</summary>
    internal async Task KeepOriginalAsync(CopiedTable[] tables, CancellationToken cancellationToken)
    {
        _tables = tables;
        var statements = tables.Select(
            (table, i) => $"create temp table original_{i} as select * from {table.Name} where {table.Condition}");
        await ExecuteAsync($"begin isolation level repeatable read; {string.Join("; ", statements)}; commit", cancellationToken);
        var rows = await ReadAsync<long>("select count(*) from original_0", cancellationToken);
        if (rows != 1) throw new InvalidOperationException($"The original has {rows} rows in {tables[0].Name}, instead of one.");
    }

    /// <summary>The application must not run meanwhile.</summary>
    internal async Task CopyAsync(int copies, CancellationToken cancellationToken)
    {
        await WriteKeysAsync(copies, cancellationToken);

        // Triggers and foreign keys would take most of the time. The rows that triggers write are copied too.
        await ExecuteAsync("set session_replication_role = replica; set maintenance_work_mem = '256MB'", cancellationToken);
        await ExecuteAsync("set gin_pending_list_limit = '128MB'", cancellationToken);
        foreach (var (i, table) in _tables.Index())
        {
            var names = await ReadAsync<string>(
                $"""
                select string_agg(attname, ',') from pg_attribute
                where attrelid = '{table.Name}'::regclass and attnum > 0 and not attisdropped and attgenerated = ''
                """,
                cancellationToken);
            var changes = table.Changes.ToDictionary();
            var columns = names.Split(',');
            var targets = string.Join(", ", columns.Select(Quote));
            var values = string.Join(", ", columns.Select(column => changes.GetValueOrDefault(column, Quote(column))));
            await ExecuteAsync($"insert into {table.Name} ({targets}) select {values} from original_{i}, copies", cancellationToken);
        }

        // Otherwise the server would do this during the measurement.
        await ExecuteAsync("vacuum (freeze, analyze)", cancellationToken);
        await ExecuteAsync("checkpoint", cancellationToken);

        static string Quote(string column) => $"\"{column}\"";
    }

    /// <summary>Returns the rows that were inserted, updated or deleted so far, and the bytes of the write-ahead log.</summary>
    internal async Task<(long Rows, long LogBytes)> ReadWritesAsync(CancellationToken cancellationToken)
    {
        var rows = await ReadAsync<long>(
            "select coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del), 0)::bigint from pg_stat_user_tables", cancellationToken);
        return (rows, await ReadAsync<long>("select (pg_current_wal_insert_lsn() - '0/0')::bigint", cancellationToken));
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    // SQL cannot calculate the slot of a key.
    private async Task WriteKeysAsync(int copies, CancellationToken cancellationToken)
    {
        await ExecuteAsync("create temp table copies (copy_number bigint, copy_key text, copy_slot smallint)", cancellationToken);
        await using var import = await _connection.BeginBinaryImportAsync("copy copies from stdin (format binary)", cancellationToken);
        for (long number = 0; number < copies; number++)
        {
            var key = $"00000000-0000-0000-0000-{number:000000000000}";
            await import.StartRowAsync(cancellationToken);
            await import.WriteAsync(number, NpgsqlDbType.Bigint, cancellationToken);
            await import.WriteAsync(key, NpgsqlDbType.Text, cancellationToken);
            await import.WriteAsync(Slots.Of(key), NpgsqlDbType.Smallint, cancellationToken);
        }

        await import.CompleteAsync(cancellationToken);
    }

    // By default, a session reports its writes to the statistics late. They would count as the application's.
    private async Task ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, _connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
        await using var flush = new NpgsqlCommand("select pg_stat_force_next_flush()", _connection);
        await flush.ExecuteNonQueryAsync(cancellationToken);
    }

    private async Task<T> ReadAsync<T>(string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, _connection);
        return (T)(await command.ExecuteScalarAsync(cancellationToken))!;
    }
}

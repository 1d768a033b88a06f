using System.Collections.Immutable;
using System.Text;
using Npgsql;
using NpgsqlTypes;

namespace Actors.Storage.Postgres;

/// <summary>Creates statements with positional parameters $1, $2, ... that have explicit types, as prepared statements need.</summary>
internal static class Sql
{
    /// <summary>Removes the time limits of the role or the database, until the session ends.</summary>
    internal const string LiftLimits =
        "select set_config(name, '0', false) from pg_settings where name in ('statement_timeout', 'lock_timeout', 'transaction_timeout')";

    internal static NpgsqlBatchCommand Command(string text, params ReadOnlySpan<NpgsqlParameter> parameters)
    {
        var command = new NpgsqlBatchCommand(text);
        foreach (var parameter in parameters) command.Parameters.Add(parameter);
        return command;
    }

    internal static NpgsqlParameter Texts(string?[] values) => Array(values, NpgsqlDbType.Text);

    internal static NpgsqlParameter Longs(long[] values) => Array(values, NpgsqlDbType.Bigint);

    internal static NpgsqlParameter Shorts(short[] values) => Array(values, NpgsqlDbType.Smallint);

    internal static NpgsqlParameter Ids(Guid[] values) => Array(values, NpgsqlDbType.Uuid);

    internal static NpgsqlParameter Flags(bool[] values) => Array(values, NpgsqlDbType.Boolean);

    internal static NpgsqlParameter Instants(DateTimeOffset[] values) => Array(values, NpgsqlDbType.TimestampTz);

    internal static NpgsqlParameter Text(string value) => Value(value, NpgsqlDbType.Text);

    internal static NpgsqlParameter Long(long value) => Value(value, NpgsqlDbType.Bigint);

    internal static NpgsqlParameter Short(short value) => Value(value, NpgsqlDbType.Smallint);

    internal static NpgsqlParameter Transaction(long value) => Value((ulong)value, NpgsqlDbType.Xid8);

    /// <summary>Sets how long the next statements of the transaction wait for a lock. Zero disables the limit.</summary>
    internal static NpgsqlBatchCommand LockTimeout(TimeSpan time) => Command("select set_config('lock_timeout', $1, true)", Text(PostgresSources.Milliseconds(time)));

    /// <summary>Runs the commands in one round trip and in one transaction, because there is one sync at the end.</summary>
    internal static async Task<T> RunAsync<T>(
        NpgsqlConnection connection,
        NpgsqlBatchCommand[] commands,
        Func<NpgsqlDataReader, Task<T>> read,
        CancellationToken cancellationToken)
    {
        using var batch = new NpgsqlBatch(connection);
        foreach (var command in commands) batch.BatchCommands.Add(command);
        await batch.PrepareAsync(cancellationToken).ConfigureAwait(false);
        var reader = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        var result = await read(reader).ConfigureAwait(false);

        // The failure of a last guard, or of the commit, only appears when its result is read.
        while (await reader.NextResultAsync(cancellationToken).ConfigureAwait(false)) { }
        return result;
    }

    /// <summary>Reads all rows of the current result.</summary>
    internal static async Task<IReadOnlyList<T>> RowsAsync<T>(
        NpgsqlDataReader reader, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        var rows = new List<T>();
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false)) rows.Add(read(reader));
        return rows;
    }

    /// <summary>Runs one statement, and returns the first value of its result.</summary>
    internal static async Task<object?> ScalarAsync(
        NpgsqlConnection connection, string text, CancellationToken cancellationToken, params NpgsqlParameter[] parameters)
    {
        var command = new NpgsqlCommand(text, connection);
        await using var disposing = command.ConfigureAwait(false);
        command.Parameters.AddRange(parameters);
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Like <see cref="ScalarAsync"/>, for a statement that takes as long as its tables are large.</summary>
    internal static async Task<object?> WithoutTimeoutAsync(
        NpgsqlConnection connection, string text, CancellationToken cancellationToken, params NpgsqlParameter[] parameters)
    {
        using var command = new NpgsqlCommand(text, connection) { CommandTimeout = 0 };
        command.Parameters.AddRange(parameters);
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }

    internal static NpgsqlParameter<T[]> Array<T>(T[] values, NpgsqlDbType type) => Value(values, NpgsqlDbType.Array | type);

    internal static NpgsqlParameter<T> Value<T>(T value, NpgsqlDbType type) => new() { TypedValue = value, NpgsqlDbType = type };
}

/// <summary>Formats the tags of a row as a PostgreSQL array, because arrays of arrays must all have the same length.</summary>
internal static class TextArray
{
    internal static string Of(ImmutableArray<string> values)
    {
        if (values.IsEmpty) return "{}";
        var text = new StringBuilder("{");
        foreach (var value in values)
        {
            if (text.Length > 1) text.Append(',');
            text.Append('"').Append(value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)).Append('"');
        }

        return text.Append('}').ToString();
    }
}

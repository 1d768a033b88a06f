using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Runs the queries of lists, with a plan whose cost does not depend on the size of the tables.</summary>
internal static class PostgresPages
{
    internal const string Columns = "r.kind, r.key, r.version, r.state, r.status, r.due_at, r.tags, r.updated_at";

    // The best index depends on the values: a rare status has another one than a common one.
    internal const string PlanForValues = "select set_config('plan_cache_mode', 'force_custom_plan', true)";

    // With missing or old statistics, reading and sorting all matches can look cheaper than an index that has the order.
    internal const string PlanInIndexOrder =
        $"{PlanForValues}, set_config('enable_sort', 'off', true), set_config('enable_bitmapscan', 'off', true)";

    /// <summary>Ends a page of <see cref="Columns"/> at its bytes. The server knows the size of a large state without reading it.</summary>
    internal static string WithinBytes(string rows, string order, string bytesMax) =>
        $"""
        select * from (
            select *, sum(octet_length(state)) over (order by {order} rows unbounded preceding) - octet_length(state) as bytes_before
            from ({rows}) page) sized
        where bytes_before < {bytesMax} order by {order}
        """;

    internal static StoredRecord Record(NpgsqlDataReader row)
        => PostgresReader.Record(row, 2, RecordKey.Create(row.GetString(0), row.GetString(1)));

    /// <inheritdoc cref="GuardedSource.QueryShareAsync"/>
    internal static Task<IReadOnlyList<T>> ReadAsync<T>(
        GuardedSource source,
        string plan,
        UnitSet? share,
        Func<bool, NpgsqlBatchCommand> compose,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken)
    {
        return source.QueryShareAsync(share, filters => [Sql.Command(plan), compose(filters)], ReadRowsAsync, cancellationToken);

        async Task<IReadOnlyList<T>> ReadRowsAsync(NpgsqlDataReader reader)
        {
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            return await Sql.RowsAsync(reader, read, cancellationToken).ConfigureAwait(false);
        }
    }
}

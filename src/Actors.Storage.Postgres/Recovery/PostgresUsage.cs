using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Reads sizes and open transactions from the server's statistics, and knows whether the database accepts writes.</summary>
internal sealed class PostgresUsage(PostgresSources sources, GuardedSource reads, TimeProvider time)
{
    private const string ReadOnly =
        "It is read-only. Check default_transaction_read_only, which some providers turn on when the disk is almost full.";

    // The counters of live rows start at 0 after a crash or a failover. The planner's estimate survives, but is older.
    private const string Sizes =
        """
        select greatest(pg_stat_get_live_tuples(c.oid), c.reltuples::bigint), pg_total_relation_size(c.oid),
            current_setting('transaction_read_only')::boolean
        from unnest(array['actors.record', 'actors.receipt', 'actors.event']::regclass[]) with ordinality as t (id, place)
            join pg_class c on c.oid = t.id
        order by t.place
        """;

    // A snapshot keeps the row versions of its own database, and a transaction that has written those of all. Autovacuum has no user.
    private const string Transactions =
        """
        select concat(pid, '/', coalesce(backend_xid, backend_xmin)), xact_start, now() from pg_stat_activity
        where usesysid is not null and pid <> pg_backend_pid()
            and (backend_xid is not null or (backend_xmin is not null and datname = current_database()))
        union all select gid, prepared, now() from pg_prepared_xacts
        """;

    // Neon and Aurora need no standby, because a commit waits for a majority of their storage servers.
    private const string LacksStandby =
        $"""
        select current_setting('synchronous_standby_names') = ''
            and {PostgresServerState.NeonBranchSql} is null and to_regprocedure('aurora_version()') is null
        """;

    private readonly WriteFailures _failures = new(time);

    // The server hides when the transactions of other roles began. They are at least as old as their first sight.
    private volatile Dictionary<string, DateTimeOffset> _began = [];

    internal void Answered(IReadOnlyList<WriteResult> results) => _failures.Answered(results);

    /// <summary>Notes the error of a commit, if it concerns all writes.</summary>
    internal void Failed(Exception error)
    {
        var cause = (error as PostgresException)?.SqlState switch
        {
            PostgresErrorCodes.DiskFull => "Its server's disk is full. Free some space.",
            PostgresErrorCodes.ReadOnlySqlTransaction => ReadOnly,
            PostgresErrorCodes.IoError => "Its server's disk reports errors. See the log of the server.",
            PostgresErrorCodes.InsufficientPrivilege => "The silo's role may not write to its tables. Grant that again.",
            _ => null,
        };
        if (cause is not null) _failures.Failed(cause);

        // A session keeps the default with which it has begun.
        if (cause == ReadOnly) sources.Commits.Clear();
    }

    internal Task<DatabaseUsage> MeasureAsync(CancellationToken cancellationToken)
    {
        return reads.QueryAsync(ReadAsync, cancellationToken, Sql.Command(Sizes), Sql.Command(Transactions), Sql.Command(LacksStandby));

        async Task<DatabaseUsage> ReadAsync(NpgsqlDataReader reader)
        {
            var tables = await Sql.RowsAsync(reader, ReadTable, cancellationToken).ConfigureAwait(false);
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            var open = await Sql.RowsAsync(reader, ReadTransaction, cancellationToken).ConfigureAwait(false);
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            var lacksStandby = await Sql.RowsAsync(reader, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false);
            _began = open.DistinctBy(transaction => transaction.Id).ToDictionary(one => one.Id, one => one.Began);
            if (tables[0].IsReadOnly) sources.Clear();
            return new DatabaseUsage(tables[0].Size, tables[1].Size, tables[2].Size)
            {
                WriteFault = tables[0].IsReadOnly ? ReadOnly : _failures.Fault,
                OldestTransaction = open.Select(transaction => transaction.Age).Append(TimeSpan.Zero).Max(),
                LacksStandby = lacksStandby[0],
            };
        }
    }

    private static (TableSize Size, bool IsReadOnly) ReadTable(NpgsqlDataReader row)
        => (new TableSize(row.GetInt64(0), row.GetInt64(1)), row.GetBoolean(2));

    private (string Id, DateTimeOffset Began, TimeSpan Age) ReadTransaction(NpgsqlDataReader row)
    {
        var (id, now) = (row.GetString(0), row.GetFieldValue<DateTimeOffset>(2));
        var began = row.IsDBNull(1) ? _began.GetValueOrDefault(id, now) : row.GetFieldValue<DateTimeOffset>(1);
        return (id, began, now - began);
    }
}

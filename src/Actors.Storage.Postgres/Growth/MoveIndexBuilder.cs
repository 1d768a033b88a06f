using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds and drops the indexes that a database has while its slots move. Writers wait for neither.</summary>
internal sealed class MoveIndexBuilder(NpgsqlDataSource source)
{
    /// <summary>A value of <see cref="MoveIndexes"/>. An interrupted build leaves an invalid index.</summary>
    internal static readonly string State =
        $"""
        (select case when count(*) = 0 then {(int)MoveIndexes.None}
            when count(*) filter (where indisvalid) < {MovedTable.All.Count} then {(int)MoveIndexes.Unfinished}
            else {(int)MoveIndexes.All} end
        from pg_index where indexrelid in ({string.Join(", ", MovedTable.All.Select(table => $"to_regclass('actors.{table.Index}')"))}))
        """;

    private const long AdvisoryLock = 0x4163746F72734D; // "ActorsM"

    // Every guard locks the table meta until its transaction ends.
    private const string HasOlderReads =
        """
        select exists (select from pg_locks l join pg_stat_activity a on a.pid = l.pid
            where l.relation = 'actors.meta'::regclass and a.datname = current_database() and a.xact_start < $1::timestamptz)
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    internal Task AddAsync(CancellationToken cancellationToken) => RunAloneAsync(
        async connection =>
        {
            // A read from before the seal does not check the layout again, so no row may leave while it runs.
            var now = (string)(await Sql.WithoutTimeoutAsync(connection, "select now()::text", cancellationToken).ConfigureAwait(false))!;
            while (await Sql.ScalarAsync(connection, HasOlderReads, cancellationToken, Sql.Text(now)).ConfigureAwait(false) is true)
            {
                await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }

            foreach (var table in MovedTable.All)
            {
                var isValid = $"select indisvalid from pg_index where indexrelid = to_regclass('actors.{table.Index}')";
                if (await Sql.WithoutTimeoutAsync(connection, isValid, cancellationToken).ConfigureAwait(false) is true) continue;
                await DropAsync(connection, table, cancellationToken).ConfigureAwait(false);
                await Sql.WithoutTimeoutAsync(connection, table.CreateIndex, cancellationToken).ConfigureAwait(false);
            }
        },
        cancellationToken);

    internal Task DropAsync(CancellationToken cancellationToken) => RunAloneAsync(
        async connection =>
        {
            // The plan has changed the number of rows, on which the next plan's estimate relies.
            await Sql.WithoutTimeoutAsync(connection, "analyze actors.record", cancellationToken).ConfigureAwait(false);
            foreach (var table in MovedTable.All) await DropAsync(connection, table, cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    private static Task<object?> DropAsync(NpgsqlConnection connection, MovedTable table, CancellationToken cancellationToken)
        => Sql.WithoutTimeoutAsync(connection, $"drop index concurrently if exists actors.{table.Index}", cancellationToken);

    private async Task RunAloneAsync(Func<NpgsqlConnection, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            await Sql.WithoutTimeoutAsync(connection, Sql.LiftLimits, cancellationToken).ConfigureAwait(false);

            // The server ends the session of a mover that freezes between two statements, and with it the lock.
            await Sql.WithoutTimeoutAsync(connection, "set idle_session_timeout = 5000", cancellationToken).ConfigureAwait(false);

            // Not a waiting lock: a concurrent build would wait for the snapshot of its waiter.
            var tryLock = $"select pg_try_advisory_lock({AdvisoryLock})";
            while (await Sql.WithoutTimeoutAsync(connection, tryLock, cancellationToken).ConfigureAwait(false) is false)
            {
                await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }

            await work(connection).ConfigureAwait(false);
        }
        finally
        {
            // Ends the session, with its lock and its settings.
            source.Clear();
        }
    }
}

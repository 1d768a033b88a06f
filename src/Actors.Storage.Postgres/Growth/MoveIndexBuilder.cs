using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds and drops the indexes that a database has while its slots move, and drops its log. See README.md.</summary>
internal sealed partial class MoveIndexBuilder(NpgsqlDataSource source, ILogger logger)
{
    /// <summary>A value of <see cref="MoveIndexes"/>. An interrupted build leaves an invalid index.</summary>
    internal static readonly string State =
        $"""
        (select case when count(*) = 0 and not {MoveLogSchema.Exists} then {(int)MoveIndexes.None}
            when count(*) = 0 and pg_relation_size(to_regclass('actors.move_watch')) = 0 then {(int)MoveIndexes.EmptyLog}
            when count(*) filter (where indisvalid) < {MovedTable.All.Count} then {(int)MoveIndexes.Unfinished}
            else {(int)MoveIndexes.All} end
        from pg_index where indexrelid in ({string.Join(", ", MovedTable.All.Select(table => $"to_regclass('actors.{table.Index}')"))}))
        """;

    private const long AdvisoryLock = 0x4163746F72734D; // "ActorsM"
    private const int DropAttempts = 30;

    // Only commits use these tables, in this order.
    private const string EmptyLog =
        $"""
        do $$ begin
            set local lock_timeout = 200;
            if {MoveLogSchema.Exists} then
                truncate actors.move_watch, actors.move_log;
            end if;
        end $$
        """;

    // Every guard locks the table meta until its transaction ends.
    private const string HasOlderReads =
        """
        select exists (select from pg_locks l join pg_stat_activity a on a.pid = l.pid
            where l.relation = 'actors.meta'::regclass and a.datname = current_database() and a.xact_start < $1::timestamptz)
        """;

    // A vacuum gives way by itself.
    private const string TableUsers =
        """
        select array (select virtualtransaction from pg_locks
            where database = (select oid from pg_database where datname = current_database()) and mode <> 'ShareUpdateExclusiveLock'
                and relation in ('actors.record'::regclass, 'actors.receipt'::regclass))
        """;

    // It gets the tables from vacuums first, because nobody queues behind that wait.
    private static readonly string DropAll =
        $"""
        do $$ begin
            lock table actors.record, actors.receipt in share update exclusive mode;
            if {MoveLogSchema.Exists} then
                lock table actors.move_log, actors.move_watch in share update exclusive mode;
            end if;
            set local lock_timeout = 200;
            lock table actors.record, actors.receipt in access exclusive mode;
            drop index if exists {string.Join(", ", MovedTable.All.Select(table => $"actors.{table.Index}"))};
            {MoveLogSchema.Drop}
        end $$
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan BuildAgainAfter = TimeSpan.FromMinutes(10);

    private long _foundFullAt;

    /// <summary>Whether this mover goes on without an index, because it has lately found no room for one.</summary>
    internal bool LacksRoom => _foundFullAt != 0 && Stopwatch.GetElapsedTime(_foundFullAt) < BuildAgainAfter;

    internal async Task AddAsync(CancellationToken cancellationToken)
    {
        await RunAloneAsync(PrepareAsync, cancellationToken).ConfigureAwait(false);
        foreach (var table in MovedTable.All) await TryBuildAsync(table, cancellationToken).ConfigureAwait(false);

        async Task PrepareAsync(NpgsqlConnection connection)
        {
            // A read from before the seal does not check the layout again, so no row may leave while it runs.
            var now = (string)(await Sql.WithoutTimeoutAsync(connection, "select now()::text", cancellationToken).ConfigureAwait(false))!;
            while (await Sql.ScalarAsync(connection, HasOlderReads, cancellationToken, Sql.Text(now)).ConfigureAwait(false) is true)
            {
                await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }

            await MetaRoom.ReserveAsync(connection, cancellationToken).ConfigureAwait(false);
        }
    }

    internal async Task DropAsync(CancellationToken cancellationToken)
    {
        var isRepeat = false;
        await TryWithRoomAsync(DropIndexesAsync).ConfigureAwait(false);
        await RunAloneAsync(DropRestAsync, cancellationToken).ConfigureAwait(false);
        _foundFullAt = 0;
        if (isRepeat) return;

        // The plan has changed the number of rows, on which the next plan's estimate relies.
        await TryWithRoomAsync(connection => Sql.WithoutTimeoutAsync(connection, "analyze actors.record", cancellationToken))
            .ConfigureAwait(false);

        async Task DropIndexesAsync(NpgsqlConnection connection)
        {
            isRepeat = await ReadStateAsync(connection, cancellationToken).ConfigureAwait(false) == MoveIndexes.EmptyLog;
            foreach (var table in MovedTable.All) await DropAsync(connection, table, cancellationToken).ConfigureAwait(false);
        }

        async Task DropRestAsync(NpgsqlConnection connection)
        {
            for (var attempt = 1; ; attempt++)
            {
                // Users' transactions can follow each other without a gap. The plan must end all the same.
                var state = await ReadStateAsync(connection, cancellationToken).ConfigureAwait(false);
                var isLate = attempt > DropAttempts;
                if (state == MoveIndexes.None || (isLate && state == MoveIndexes.EmptyLog)) return;
                if (isLate) await TryLockedAsync(connection, EmptyLog, cancellationToken).ConfigureAwait(false);
                await TryDropUnderLockAsync(connection, cancellationToken).ConfigureAwait(false);
            }
        }

        async Task TryWithRoomAsync(Func<NpgsqlConnection, Task> work)
        {
            try
            {
                await RunAloneAsync(work, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DiskFull)
            {
                // A plain drop needs no page, and autovacuum makes the statistics when there is room.
            }
        }
    }

    private async Task TryBuildAsync(MovedTable table, CancellationToken cancellationToken)
    {
        try
        {
            await RunAloneAsync(BuildAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DiskFull)
        {
            // The unfinished index has taken what was left. The error has closed the connection.
            var drop = $"do $$ begin set local lock_timeout = 200; drop index if exists actors.{table.Index}; end $$";
            await RunAloneAsync(connection => TryLockedAsync(connection, drop, cancellationToken), cancellationToken).ConfigureAwait(false);
            _foundFullAt = Stopwatch.GetTimestamp();
            LogNoRoom(new NpgsqlConnectionStringBuilder(source.ConnectionString).Database, table.Table);
        }

        async Task BuildAsync(NpgsqlConnection connection)
        {
            var isValid = $"select indisvalid from pg_index where indexrelid = to_regclass('actors.{table.Index}')";
            if (await Sql.WithoutTimeoutAsync(connection, isValid, cancellationToken).ConfigureAwait(false) is true) return;
            await DropAsync(connection, table, cancellationToken).ConfigureAwait(false);
            await Sql.WithoutTimeoutAsync(connection, table.CreateIndex, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Task<object?> DropAsync(NpgsqlConnection connection, MovedTable table, CancellationToken cancellationToken)
        => Sql.WithoutTimeoutAsync(connection, $"drop index concurrently if exists actors.{table.Index}", cancellationToken);

    private static async Task<MoveIndexes> ReadStateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
        => (MoveIndexes)(int)(await Sql.ScalarAsync(connection, $"select {State}", cancellationToken).ConfigureAwait(false))!;

    /// <summary>Readers and writers would queue behind its lock, so it does not ask for that while a long transaction runs.</summary>
    private static async Task TryDropUnderLockAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var before = await ReadUsersAsync().ConfigureAwait(false);
        await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        if (before.Intersect(await ReadUsersAsync().ConfigureAwait(false)).Any()) return;
        await TryLockedAsync(connection, DropAll, cancellationToken).ConfigureAwait(false);

        async Task<string[]> ReadUsersAsync()
            => (string[])(await Sql.ScalarAsync(connection, TableUsers, cancellationToken).ConfigureAwait(false))!;
    }

    private static async Task TryLockedAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        try
        {
            await Sql.WithoutTimeoutAsync(connection, sql, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            // A long transaction has just begun. The caller tries again.
        }
    }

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

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The disk of the database '{Database}' has no room for an index on the table {Table}. Slots move without it, so every "
            + "step reads the whole table. If that is too slow, raise --pause-max, or free a third of the table's size.")]
    private partial void LogNoRoom(string? database, string table);
}

using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Keeps 2 MB of the disk back, so that a plan can begin when that is full. See "A full disk" in README.md.</summary>
internal sealed partial class DiskReserve(GuardedSource source, TimeProvider time, ILogger logger)
{
    private const string Exists =
        "(select pg_relation_size(reltoastrelid) > 1000000 from pg_class where oid = 'actors.meta'::regclass)";

    // A smaller store fits anywhere.
    private const string IsWanted =
        $"""
        select not {Exists} and has_schema_privilege('actors', 'create')
            and (select pg_has_role(relowner, 'usage') from pg_class where oid = 'actors.meta'::regclass)
            and pg_table_size('actors.record') + pg_table_size('actors.receipt') + pg_table_size('actors.event') > 2000000
        """;

    // The reserve must not take the last room, so a table of 6 MB tries that first. Its file is gone with its rollback or its failure.
    // The reserve is the pages of a row that was rolled back. So no query reads them, and no backup has them.
    private const string Grow =
        $"""
        do $$ begin
            set local lock_timeout = 200;
            alter table actors.meta set (vacuum_truncate = false, toast.vacuum_truncate = false);
            if {Exists} then return; end if;
            begin
                create unlogged table actors.room as select repeat('.', 1900) from generate_series(1, 3072);
                raise sqlstate 'AC999';
            exception when sqlstate 'AC999' then
            end;
            begin
                insert into actors.meta select 'room', string_agg(md5(n::text), '') from generate_series(1, 65536) n;
                raise sqlstate 'AC999';
            exception when sqlstate 'AC999' then
            end;
        end $$
        """;

    // Cleaning the index could need a page.
    private const string Release = "vacuum (index_cleanup off, truncate true) actors.meta";

    private static readonly TimeSpan RepeatAfter = TimeSpan.FromDays(1);

    private long? _foundFullAt;

    /// <summary>A new connection fails with an internal error if it cannot write the cache of the catalogs.</summary>
    internal static bool IsFull(Exception? exception) => exception switch
    {
        PostgresException { SqlState: PostgresErrorCodes.DiskFull } => true,
        PostgresException { SqlState: PostgresErrorCodes.InternalError, File: "relcache.c", InvariantSeverity: "FATAL" } => true,
        GrowthRefusedException => IsFull(exception.InnerException),
        _ => false,
    };

    /// <summary>Gives the reserve to the disk, by a connection that is open already. Returns false if there is none.</summary>
    internal static async Task<bool> TryReleaseAsync(PostgresSources sources)
    {
        var none = CancellationToken.None;
        var connection = await sources.Reads.OpenConnectionAsync().ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        if (await Sql.ScalarAsync(connection, $"select {Exists}", none).ConfigureAwait(false) is not true) return false;
        await Sql.ScalarAsync(connection, Release, none).ConfigureAwait(false);

        // Before other writers take it.
        await MetaRoom.ReserveAsync(connection, none).ConfigureAwait(false);
        return true;
    }

    /// <summary>Makes the reserve, unless the disk is nearly full.</summary>
    internal async Task KeepAsync(CancellationToken cancellationToken)
    {
        if (_foundFullAt is { } last && time.GetElapsedTime(last) < RepeatAfter) return;
        await source.UseAsync(GrowIfWantedAsync, cancellationToken).ConfigureAwait(false);

        async Task<bool> GrowIfWantedAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            if (server.Layout?.Roster.Plan is not null) return false;
            if (await Sql.ScalarAsync(connection, IsWanted, cancellationToken).ConfigureAwait(false) is not true) return false;
            return await TryGrowAsync(connection, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryGrowAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            await Sql.ScalarAsync(connection, Grow, cancellationToken).ConfigureAwait(false);

            // It frees the pages, and creates the maps of free space, so that their release needs no room.
            await Sql.ScalarAsync(connection, MetaRoom.Vacuum, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (PostgresException exception) when (exception.SqlState is PostgresErrorCodes.DiskFull or PostgresErrorCodes.LockNotAvailable)
        {
            if (exception.SqlState == PostgresErrorCodes.DiskFull) _foundFullAt = time.GetTimestamp();
            LogNotReserved(exception.MessageText);
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not reserve room on the disk. {Fault}")]
    private partial void LogNotReserved(string fault);
}

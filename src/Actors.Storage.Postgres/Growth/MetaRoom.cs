using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Keeps empty pages in the table <c>meta</c>, so that a layout can change on a full disk. See README.md.</summary>
internal static class MetaRoom
{
    // Six pages for short layouts, and 256 kB that cannot be compressed for long ones. Rows that were rolled back are dead at once.
    private const string Grow =
        """
        do $$ begin
            alter table actors.meta set (vacuum_truncate = false, toast.vacuum_truncate = false);
            begin
                insert into actors.meta select 'room' || n, repeat('.', 1900) from generate_series(1, 24) n;
                insert into actors.meta select 'room', string_agg(md5(n::text), '') from generate_series(1, 8192) n;
                raise sqlstate 'AC999';
            exception when sqlstate 'AC999' then
            end;
        end $$
        """;

    // It also creates the maps of free space, which a later vacuum could not.
    internal const string Vacuum = "vacuum (index_cleanup on, truncate false) actors.meta";

    internal static async Task ReserveAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // The first vacuum lets the rows fill the pages of an earlier plan.
        foreach (var statement in (string[])[Vacuum, Grow, Vacuum])
        {
            await Sql.WithoutTimeoutAsync(connection, statement, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Frees the room of earlier layouts. Returns false if the disk is too full for that, because nothing was reserved.</summary>
    internal static async Task<bool> TryReclaimAsync(PostgresSources sources)
    {
        try
        {
            var connection = await sources.Reads.OpenConnectionAsync().ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            await Sql.ScalarAsync(connection, Vacuum, CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (PostgresException exception) when (DiskReserve.IsFull(exception))
        {
            return false;
        }
    }
}

using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Decides which events can be read. Events are ordered by the number of the transaction that wrote them. Transactions get their numbers in order, but do
/// not end in order, so an event is held back while a commit with a lower number is unfinished. Only commits of this program count: a transaction of
/// a user, which can stay open for hours, writes no events.
/// <para>
/// Before a commit gets its number, it takes a shared advisory lock whose key contains a lower bound of that number: the first number that had not
/// ended. A reader first gets the same bound x from its own snapshot, then the locks, then, with a newer snapshot, the events below x and below the
/// bounds of all locks.
/// </para>
/// <para>
/// That skips no event. Take one with a number below x: its transaction had that number, and therefore its lock, before the reader looked at the locks.
/// If it still had the lock then, its bound holds the event back. If not, it had ended, because PostgreSQL releases locks after a commit is visible, so
/// the newer snapshot contains the event.
/// </para>
/// </summary>
internal static class FeedOrder
{
    /// <summary>True for events that can be read, after <see cref="Settle"/> in the same transaction.</summary>
    internal const string Settled = "txid < current_setting('actors.settled')::xid8";

    /// <summary>Added to transaction numbers, so that positions rise on any server. See src/Actors.Storage/Recovery/README.md.</summary>
    internal const string Offset = $"coalesce((select value::bigint from actors.meta where key = '{MetaKeys.EventOffset}'), 0)";

    private const long Class = 0x46656564; // "Feed"

    /// <summary>The first statement of every transaction that writes events. It must come before any statement that writes or locks rows.</summary>
    internal static readonly string Announce = $"select pg_advisory_xact_lock_shared({Key})";

    /// <summary>The same as a condition, for <see cref="SingleCommit"/>. An earlier snapshot only gives a lower bound.</summary>
    internal static readonly string TryAnnounce = $"pg_try_advisory_xact_lock_shared({Key})";

    private static string Key => $"{Class << 32} + (pg_snapshot_xmax(pg_current_snapshot())::text::bigint & 4294967295)";

    /// <summary>
    /// Sets the limit for <see cref="Settled"/>. Returns it, and whether it is the bound of an unfinished commit. Keys contain the low 32 bits of a number; one
    /// that was announced after this snapshot is above it.
    /// </summary>
    internal static NpgsqlBatchCommand Settle() => Sql.Command(
        $"""
        select set_config('actors.settled', (x - behind + {Offset})::text, true), behind > 0 from (
            select s.x, coalesce(max((s.x - l.objid::bigint) & 4294967295) filter (where (s.x - l.objid::bigint) & 4294967295 < 2147483648), 0) as behind
            from (select pg_snapshot_xmax(pg_current_snapshot())::text::bigint as x) s left join pg_locks l on l.locktype = 'advisory' and l.objsubid = 1
                and l.classid = {Class} and l.database = (select oid from pg_database where datname = current_database())
            group by s.x) settled
        """);
}

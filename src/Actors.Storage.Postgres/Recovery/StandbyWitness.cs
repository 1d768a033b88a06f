using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Knows whether the server has synchronous standbys, and a transaction that they must have: one that this silo saw as committed. That
/// tells a synchronous failover from a point-in-time recovery also in a silo that writes nothing.
/// </summary>
internal sealed class StandbyWitness
{
    /// <summary>Null without synchronous standbys. Otherwise the last transaction that has ended, or 0 if that was rolled back.</summary>
    internal const string LastCommitSql =
        """
        case when current_setting('synchronous_standby_names') <> '' then (
            select case when pg_xact_status(last::text::xid8) = 'committed' then last else 0 end
            from (select pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1 as last) ended) end
        """;

    // Asking for the status of a number that the server has not reached is an error.
    private const string Lacks =
        """
        select case when $1 >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint then true
            else pg_xact_status($1::text::xid8) is not distinct from 'aborted' end
        """;

    // Other programs on the server may commit without waiting for a standby. They get this long to arrive there.
    private const long LagMilliseconds = 1000;

    private readonly Lock _gate = new();
    private volatile bool _hasStandby;
    private long _replicated;
    private long _recent;
    private long _recentAt;

    internal bool HasStandby => _hasStandby;

    /// <summary>Starts again with a server that was just verified.</summary>
    internal async Task ResetAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var last = await Sql.ScalarAsync(connection, $"select {LastCommitSql}", cancellationToken).ConfigureAwait(false) as long?;
        lock (_gate)
        {
            _hasStandby = last is not null;
            (_replicated, _recent, _recentAt) = (last ?? 0, last ?? 0, Environment.TickCount64);
        }
    }

    /// <summary>Takes a result of <see cref="LastCommitSql"/>.</summary>
    internal void Note(long? last)
    {
        _hasStandby = last is not null;
        if (last is not > 0) return;
        lock (_gate)
        {
            var now = Environment.TickCount64;
            if (now - _recentAt < LagMilliseconds) return;
            (_replicated, _recent, _recentAt) = (_recent, last.Value, now);
        }
    }

    internal async Task<bool> IsMissingAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        long replicated;
        lock (_gate) replicated = _replicated;
        if (replicated == 0) return false;
        return await Sql.ScalarAsync(connection, Lacks, cancellationToken, Sql.Long(replicated)).ConfigureAwait(false) is true;
    }
}

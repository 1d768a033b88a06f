using System.Diagnostics;

namespace Actors.Storage.Postgres;

/// <summary>Waits until the standbys of a server have a layout. See "Standbys" in README.md.</summary>
internal sealed class StandbyWait(PinnedSource pinned)
{
    // A slot stands for its standby also while that is disconnected. A base backup and a logical subscriber are no standbys.
    private const string Standbys =
        """
        select 'the replication slot ' || slot_name as name, restart_lsn as received from pg_replication_slots
        where slot_type = 'physical' and not temporary and restart_lsn is not null
        union all
        select 'the standby ' || coalesce(nullif(application_name, ''), pid::text), write_lsn from pg_stat_replication r
        where not exists (select from pg_replication_slots s where s.active_pid = r.pid) and state is distinct from 'backup'
            and (state is not null or current_setting('synchronous_standby_names') = '')
        """;

    private const string Behind = $"select name, received is null from ({Standbys}) s where received is null or received < $1::pg_lsn";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Kept over attempts, or a standby that is always some seconds behind would never get there.
    private Goal? _goal;

    /// <exception cref="GrowthRefusedException">One is still behind.</exception>
    internal async Task WaitAsync(MemberView seen, CancellationToken cancellationToken)
    {
        // Servers without WAL of their own, such as Aurora, refuse the question for its position.
        if (!await pinned.HasAsync(seen, $"exists ({Standbys})", cancellationToken).ConfigureAwait(false)) return;
        var goal = _goal;
        if (goal?.Pin != seen.Pin) _goal = goal = await ReadGoalAsync(seen, cancellationToken).ConfigureAwait(false);
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var query = Sql.Command(Behind, Sql.Text(goal.Position));
            var behind = await pinned.ReadAsync(seen, query, Explain, cancellationToken).ConfigureAwait(false);
            if (behind.Count == 0) return;
            if (Stopwatch.GetElapsedTime(started) > Patience)
            {
                throw GrowthRules.Conflict(
                    $"The source keeps its copy until the standbys of the database {seen.Id} have theirs. {behind[0]}");
            }

            await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string Explain(Npgsql.NpgsqlDataReader row) => row.GetBoolean(1)
        ? $"The progress of {row.GetString(0)} is unknown. Grant the role pg_read_all_stats to the silos' role in that database."
        : $"Waiting for {row.GetString(0)}. If that no longer follows the database, remove it.";

    private async Task<Goal> ReadGoalAsync(MemberView seen, CancellationToken cancellationToken)
    {
        var query = Sql.Command("select pg_current_wal_flush_lsn()::text");
        var positions = await pinned.ReadAsync(seen, query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
        return new Goal(seen.Pin, positions[0]);
    }

    private sealed record Goal(string Pin, string Position);
}

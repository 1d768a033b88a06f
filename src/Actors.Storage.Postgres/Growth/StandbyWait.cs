using System.Diagnostics;

namespace Actors.Storage.Postgres;

/// <summary>Waits until the standbys of a server have a layout. See "Standbys" in README.md.</summary>
internal sealed class StandbyWait(PinnedSource pinned, ServerGuard guard)
{
    // A slot stands for its standby also while that is disconnected. A base backup and a logical subscriber are no standbys.
    // A standby that is still connecting has not taken its slot yet.
    private const string Standbys =
        """
        select 'the replication slot ' || slot_name as name, restart_lsn as received, false as can_vanish
        from pg_replication_slots where slot_type = 'physical' and not temporary and restart_lsn is not null
        union all
        select 'the standby ' || coalesce(nullif(application_name, ''), pid::text), write_lsn, state is distinct from 'startup'
        from pg_stat_replication r
        where not exists (select from pg_replication_slots s where s.active_pid = r.pid) and state is distinct from 'backup'
            and (state is not null or current_setting('synchronous_standby_names') = '')
        """;

    private const string Behind = $"select name, received is null from ({Standbys}) s where received is null or received < $1::pg_lsn";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Kept over attempts, or a standby that is always some seconds behind would never get there.
    private Goal? _goal;
    private ((long Plan, ServerStamp? Server) Scope, long Count) _most;

    /// <exception cref="GrowthRefusedException">One is still behind.</exception>
    internal async Task WaitAsync(MemberView seen, Plan? plan, CancellationToken cancellationToken)
    {
        // Servers without WAL of their own, such as Aurora, refuse the question for its position.
        if (await CountAsync(seen, plan, cancellationToken).ConfigureAwait(false) == 0) return;
        var goal = _goal;
        if (goal?.Pin != seen.Pin) _goal = goal = await ReadGoalAsync(seen, cancellationToken).ConfigureAwait(false);
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var query = Sql.Command(Behind, Sql.Text(goal.Position));
            var behind = await pinned.ReadAsync(seen, query, Explain, cancellationToken).ConfigureAwait(false);

            // Afterwards, because one that has just vanished is not behind either.
            await CountAsync(seen, plan, cancellationToken).ConfigureAwait(false);
            if (behind.Count == 0) return;
            if (Stopwatch.GetElapsedTime(started) > Patience) throw Obstacle(seen, behind[0]);
            await Task.Delay(Pause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private static GrowthRefusedException Obstacle(MemberView seen, string cause)
        => GrowthRules.Conflict($"The source keeps its copy until the standbys of the database {seen.Id} have theirs. {cause}");

    /// <summary>The server forgets a standby without a slot when that does not answer, so a plan remembers how many it had.</summary>
    private async Task<long> CountAsync(MemberView seen, Plan? plan, CancellationToken cancellationToken)
    {
        var query = Sql.Command($"select can_vanish from ({Standbys}) s");
        var standbys = await pinned.ReadAsync(seen, query, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false);
        if (plan is not { IsCancelled: false }) return standbys.Count;

        // After a failover, which changes the stamp, one of them is the primary.
        var scope = (plan.Id, guard.Server?.Stamp);
        var count = standbys.Count(canVanish => canVanish);
        if (_most.Scope != scope || count >= _most.Count) _most = (scope, count);
        if (count >= _most.Count) return standbys.Count;
        throw Obstacle(seen, "One has disconnected or was removed. To go on without it, cancel the plan and start it again.");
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

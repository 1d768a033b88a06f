using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>The part of one PostgreSQL database in moves. See src/Actors.Storage/Growth/README.md.</summary>
internal sealed class PostgresSlotHost(PostgresSources sources, GuardedSource reads, ServerGuard guard, PostgresStorageOptions options)
    : ISlotHost
{
    // Of each table. Comparing them takes about a tenth of a second.
    private const int RowsPerMove = 10_000;
    private const int RowsPerDelete = 2000;

    private static readonly string Extent =
        $"""
        select e.txid, e.position, e.id, {MoveIndexBuilder.State},
            (select case when reltuples >= 0 then reltuples::bigint
                else (select count(*) from (select from actors.record limit {RowsPerMove}) r) end
                from pg_class where oid = 'actors.record'::regclass),
            has_schema_privilege('actors', 'create') and not exists (
                select from pg_class where oid in ('actors.record'::regclass, 'actors.receipt'::regclass)
                    and not pg_has_role(relowner, 'usage')
                union all select from pg_proc where oid = to_regprocedure('actors.check_fence(text, bigint)')
                    and not pg_has_role(proowner, 'usage'))
        from (values (1)) one left join (select * from actors.event order by txid desc, position desc limit 1) e on true
        """;

    // Commits queue behind a change that waits for the gate.
    private static readonly TimeSpan GateWait = TimeSpan.FromMilliseconds(500);

    // Nobody queues behind this wait, and a vacuum gives way to it after a second.
    private static readonly TimeSpan VacuumWait = TimeSpan.FromSeconds(3);

    private readonly PinnedSource _pinned = new(sources, options);
    private readonly MoveIndexBuilder _indexes = new(sources.Start);

    public DatabaseLayout? Layout => guard.Server?.Layout;

    public void Watch(Action changed) => guard.Changed += changed;

    public Task<MemberView> ViewAsync(CancellationToken cancellationToken)
    {
        return reads.QueryAsync(ReadAsync, cancellationToken, StoredFacts.Command(), Sql.Command(Extent));

        async Task<MemberView> ReadAsync(NpgsqlDataReader reader)
        {
            var facts = await StoredFacts.ReadAsync(reader, cancellationToken).ConfigureAwait(false);
            await reader.NextResultAsync(cancellationToken).ConfigureAwait(false);
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            var floor = FeedPosition.TryParse(facts.Get("feed_floor")!)!.Value;
            var founders = facts.Get(MetaKeys.Members)?.Split(',') ?? [];
            var layout = facts.Layout ?? DatabaseLayout.Founding(SlotRange.Parse(facts.Get("slots")), [.. founders]);
            return new MemberView(facts.Get("id")!, layout, facts.Token, facts.Epoch, facts.Now)
            {
                Last = reader.IsDBNull(0) ? floor : FeedPosition.Later(PostgresFeed.Position(reader), floor),
                Floor = floor,
                LastEventAt = facts.LastEventAt,
                Indexes = (MoveIndexes)reader.GetInt32(3),
                Records = reader.GetInt64(4),
                MayAlter = reader.GetBoolean(5),
                Obstacle = facts.Get(MetaKeys.Obstacle),
            };
        }
    }

    public async Task ChangeAsync(MemberView seen, DatabaseLayout next, IEnumerable<string> lockOwners)
    {
        next = next with { Version = seen.Layout.Version + 1 };
        var seals = seen.Layout.Version == 0;
        List<NpgsqlBatchCommand> commands = [Sql.LockTimeout(VacuumWait), ServerGuard.Command(seen.Pin)];
        if (seals) commands.Add(Sql.Command(Seal.Reserve));

        // One change at a time, as in a recovery.
        commands.AddRange([Sql.LockTimeout(GateWait), Sql.Command("select from actors.meta where key = 'id' for update")]);
        commands.AddRange(seen.Layout.Held.Except(next.Held).Locks.Runs().Select(DeleteLocks));
        commands.Add(Sql.Command(CommitGate.Close));
        commands.Add(ServerGuard.Command(seen.Pin));
        if (seals) commands.AddRange(Seal.Commands());
        commands.AddRange(FenceFunction.Describe(next.Held, lockOwners));
        commands.Add(PostgresSchema.SetMeta(MetaKeys.Layout, next.ToText()));
        commands.Add(PostgresSchema.SetMeta(MetaKeys.LayoutVersion, next.Version.ToString(CultureInfo.InvariantCulture)));
        commands.Add(Sql.Command(CommitGate.ReplaceStamp));
        await _pinned.CommitAsync(seen, commands).ConfigureAwait(false);

        // This silo's writers need not find that out by a failed guard.
        await guard.VerifyAsync(guard.Server is { } server && server.Token == seen.Pin ? server : null).ConfigureAwait(false);

        // This waits for open fences, before the gate so that no other writer does. Older snapshots fail on the deleted rows.
        static NpgsqlBatchCommand DeleteLocks((int First, int Last) run) => Delete(MovedTable.Records, run, long.MaxValue);
    }

    public Task SetObstacleAsync(string? obstacle, CancellationToken cancellationToken) => reads.WriteAsync(
        cancellationToken,
        obstacle is null
            ? Sql.Command($"delete from actors.meta where key = '{MetaKeys.Obstacle}'")
            : PostgresSchema.SetMeta(MetaKeys.Obstacle, obstacle));

    public async Task AddIndexesAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _indexes.AddAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (PinnedSource.Explain(guard.Server!.Id, exception) is { } obstacle)
        {
            throw obstacle;
        }
    }

    public Task DropIndexesAsync(CancellationToken cancellationToken) => _indexes.DropAsync(cancellationToken);

    public async Task<UnitSet> FitAsync(MemberView seen, UnitSet units, CancellationToken cancellationToken)
    {
        var (first, last) = units.Runs().Single();
        foreach (var table in MovedTable.All)
        {
            var query = Sql.Command(table.Skip, [.. RangeOf((first, last)), Sql.Long(RowsPerMove)]);
            var beyond = await _pinned.ReadAsync(seen, query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
            if (beyond is [var name]) last = Math.Max(first, MovedTable.UnitOf(name) - 1);
        }

        return UnitSet.Between(first, last);
    }

    public Task CopyOldReceiptsAsync(CopyJob job, long plan, CancellationToken cancellationToken)
        => CopierOf(job).CopyOldReceiptsAsync(plan, cancellationToken);

    public Task CopyAsync(CopyJob job, UnitSet units, CancellationToken cancellationToken)
        => CopierOf(job).CopyAsync(units, cancellationToken);

    public async Task DeleteAsync(MemberView seen, UnitSet units, Pace pace, CancellationToken cancellationToken)
    {
        foreach (var (table, run) in MovedTable.All.SelectMany(table => units.Runs().Select(run => (table, run))))
        {
            while (await _pinned.WriteAsync(seen, Delete(table, run, RowsPerDelete)).ConfigureAwait(false) > 0)
            {
                await pace.RestAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static NpgsqlBatchCommand Delete(MovedTable table, (int First, int Last) run, long rowsMax)
        => Sql.Command(table.DeleteSome, [.. RangeOf(run), Sql.Long(rowsMax)]);

    private static NpgsqlParameter[] RangeOf((int First, int Last) run)
        => [Sql.Text(MovedTable.Before(run.First)), Sql.Text(MovedTable.Before(run.Last + 1))];

    private SlotCopier CopierOf(CopyJob job) => new(((PostgresSlotHost)job.SourceHost)._pinned, _pinned, job);
}

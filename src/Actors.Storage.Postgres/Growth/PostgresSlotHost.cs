using System.Globalization;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>The part of one PostgreSQL database in moves. See src/Actors.Storage/Growth/README.md.</summary>
internal sealed class PostgresSlotHost(
    PostgresSources sources, GuardedSource reads, ServerGuard guard, PostgresStorageOptions options, ILogger logger) : ISlotHost
{
    /// <summary>Of each table. Comparing them takes about a tenth of a second.</summary>
    internal const int RowsPerMove = 10_000;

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

    private readonly PinnedSource _pinned = new(sources, options);
    private readonly MoveIndexBuilder _indexes = new(sources.Start, logger);

    public DatabaseLayout? Layout => guard.Server?.Layout;

    private StandbyWait Standbys => field ??= new StandbyWait(_pinned, guard);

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
                Indexes = _indexes.LacksRoom ? MoveIndexes.All : (MoveIndexes)reader.GetInt32(3),
                Records = reader.GetInt64(4),
                MayAlter = reader.GetBoolean(5),
                Obstacle = facts.Get(MetaKeys.Obstacle),
            };
        }
    }

    public async Task ChangeAsync(MemberView seen, DatabaseLayout next, IEnumerable<string> lockOwners)
    {
        await WithRoomAsync(() => CommitChangeAsync(seen, next, lockOwners)).ConfigureAwait(false);

        // This silo's writers need not find that out by a failed guard.
        await guard.VerifyAsync(guard.Server is { } server && server.Token == seen.Pin ? server : null).ConfigureAwait(false);
    }

    public Task WaitForStandbysAsync(MemberView seen, Plan? plan, CancellationToken cancellationToken)
        => Standbys.WaitAsync(seen, plan, cancellationToken);

    public Task SetObstacleAsync(string? obstacle, CancellationToken cancellationToken) => reads.WriteAsync(
        cancellationToken,
        obstacle is null
            ? Sql.Command($"delete from actors.meta where key = '{MetaKeys.Obstacle}'")
            : PostgresSchema.SetMeta(MetaKeys.Obstacle, obstacle));

    public Task AddIndexesAsync(CancellationToken cancellationToken) => WithRoomAsync(() => _indexes.AddAsync(cancellationToken));

    public Task DropIndexesAsync(CancellationToken cancellationToken) => WithRoomAsync(() => _indexes.DropAsync(cancellationToken));

    public async Task<UnitSet> FitAsync(MemberView seen, UnitSet units, CancellationToken cancellationToken)
    {
        var (first, last) = units.Runs().Single();
        foreach (var table in MovedTable.All)
        {
            var range = (MovedTable.Before(first), MovedTable.Before(last + 1));
            var beyond = await table.FindAsync(_pinned, seen, range, RowsPerMove, cancellationToken).ConfigureAwait(false);
            if (beyond is not null) last = Math.Max(first, MovedTable.UnitOf(beyond) - 1);
        }

        return UnitSet.Between(first, last);
    }

    public Task CopyOldReceiptsAsync(CopyJob job, long plan, CancellationToken cancellationToken)
        => new SlotCopier(SourceOf(job), _pinned, job).CopyOldReceiptsAsync(plan, cancellationToken);

    public async Task CopyAsync(CopyJob job, UnitSet units, CancellationToken cancellationToken)
    {
        var copier = new SlotCopier(SourceOf(job), _pinned, job);
        var logged = ((PostgresSlotHost)job.SourceHost)._indexes.LacksRoom
            ? null
            : await LoggedCopy.TryOpenAsync(SourceOf(job), _pinned, job, units, cancellationToken).ConfigureAwait(false);
        await (logged?.RunAsync(cancellationToken) ?? copier.CompareAsync(units, cancellationToken)).ConfigureAwait(false);
        await copier.CopyFloorsAsync(units, cancellationToken).ConfigureAwait(false);
    }

    public async Task DeleteAsync(MemberView seen, UnitSet units, Pace pace, CancellationToken cancellationToken)
    {
        foreach (var (table, run) in MovedTable.All.SelectMany(table => units.Runs().Select(run => (table, run))))
        {
            // Each page begins after the last one, or it would walk over all the rows that were deleted before.
            var (after, end) = (MovedTable.Before(run.First), MovedTable.Before(run.Last + 1));
            while (after != end)
            {
                var last = await table.FindAsync(_pinned, seen, (after, end), RowsPerDelete, cancellationToken).ConfigureAwait(false);
                var through = last ?? end;
                await WithRoomAsync(() => _pinned.WriteAsync(seen, PinnedSource.AvoidTemporaryFiles(), table.Delete(after, through)))
                    .ConfigureAwait(false);
                await pace.RestAsync(cancellationToken).ConfigureAwait(false);
                after = through;
            }
        }
    }

    private static PinnedSource SourceOf(CopyJob job) => ((PostgresSlotHost)job.SourceHost)._pinned;

    /// <summary>Repeats work that finds the disk full, after each way to make room.</summary>
    private async Task WithRoomAsync(Func<Task> work)
    {
        // The reserve first: a failure closes the open connections, and new ones may need room.
        Queue<Func<PostgresSources, Task<bool>>> remedies = new([DiskReserve.TryReleaseAsync, MetaRoom.TryReclaimAsync]);
        while (true)
        {
            try
            {
                await work().ConfigureAwait(false);
                return;
            }
            catch (Exception exception) when (DiskReserve.IsFull(exception) && remedies.Count > 0)
            {
                while (remedies.TryDequeue(out var remedy) && !await remedy(sources).ConfigureAwait(false)) { }
            }
            catch (PostgresException exception) when (PinnedSource.Explain(guard.Server!.Id, exception) is { } obstacle)
            {
                throw obstacle;
            }
        }
    }

    private Task<int> CommitChangeAsync(MemberView seen, DatabaseLayout next, IEnumerable<string> lockOwners)
    {
        next = next with { Version = seen.Layout.Version + 1 };
        var seals = seen.Layout.Version == 0;
        List<NpgsqlBatchCommand> commands = [.. PinnedSource.BeginChange(seen, altersTables: seals)];
        commands.AddRange(seen.Layout.Held.Except(next.Held).WithoutLocks.Runs().Select(FenceFunction.TouchRoles));
        commands.AddRange(seen.Layout.Held.Except(next.Held).Locks.Runs().Select(DeleteLocks));
        commands.Add(Sql.Command(CommitGate.Close));
        commands.Add(ServerGuard.Command(seen.Pin));
        if (seals) commands.Add(Seal.Command());
        commands.AddRange(FenceFunction.Describe(next.Held, lockOwners));
        commands.Add(PostgresSchema.SetMeta(MetaKeys.Layout, next.ToText()));
        commands.Add(PostgresSchema.SetMeta(MetaKeys.LayoutVersion, next.Version.ToString(CultureInfo.InvariantCulture)));
        commands.Add(Sql.Command(CommitGate.ReplaceStamp));
        return _pinned.CommitAsync(seen, commands);

        // This waits for open fences, before the gate so that no other writer does. Older snapshots fail on the deleted rows.
        static NpgsqlBatchCommand DeleteLocks((int First, int Last) run)
            => MovedTable.Records.Delete(MovedTable.Before(run.First), MovedTable.Before(run.Last + 1));
    }
}

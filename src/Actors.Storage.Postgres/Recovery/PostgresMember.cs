using Actors.Hosting;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A PostgreSQL database as a member of its store. See src/Actors.Storage/Recovery/README.md.</summary>
internal sealed class PostgresMember : IStoreMember, IDatabaseServer
{
    private const string Location = "select concat(extract(epoch from pg_postmaster_start_time()), '/', current_database())";
    private const string IsUsed = "select exists (select from actors.record) or exists (select from actors.slot_floor)";
    private const string HighestVersion =
        "select greatest((select max(version) from actors.record), (select max(floor) from actors.slot_floor), 0)";

    // The epoch's row is locked, so that a recovery cannot start another hold in between.
    // A migration gives the epoch a leading zero.
    private const string IsHoldOfEpoch =
        $"""
        key = '{MetaKeys.Hold}'
            and exists (select from actors.meta where key = '{MetaKeys.Epoch}' and ltrim(value, '0') = $1::text for share)
        """;

    private const string EndHold = $"delete from actors.meta where {IsHoldOfEpoch} and strpos(value, '{DatabaseEpoch.PauseMark}') = 0";
    private const string Resume = $"update actors.meta set value = split_part(value, '{DatabaseEpoch.PauseMark}', 1) where {IsHoldOfEpoch}";

    private readonly PostgresStart _start;
    private readonly RecoveryWrites _writes;
    private readonly ServerCheck _check;
    private readonly bool _renewsEmptiedStore;
    private readonly ILogger _logger;
    private string _expectedId = "";

    internal PostgresMember(PostgresSources sources, PostgresStart start, PostgresStorageOptions options, TimeProvider time, ILogger logger)
    {
        _start = start;
        Place = PostgresFaults.Place(new NpgsqlConnectionStringBuilder(sources.Start.ConnectionString));
        _renewsEmptiedStore = options.RenewsEmptiedStore;
        _logger = logger;
        _writes = new RecoveryWrites(Place, options.HalfSentAge, logger);
        _check = new ServerCheck(Place, _writes, LastCommits, logger);
        Guard = new ServerGuard(sources, _check, Place, time, logger);
        Reads = new GuardedSource(sources.Reads, Guard);
        Usage = new PostgresUsage(sources, Reads, time);
        Host = new PostgresSlotHost(sources, Reads, Guard, options, logger);
    }

    public string Place { get; }

    public StoreKind Kind => StoreKind.Postgres;

    public string? FilePath => null;

    public IDatabaseServer Server => this;

    public IMetaTable Meta => field ??= new PostgresMetaTable(Reads);

    public IStoreWitness? Witness => null;

    public ISlotHost Host { get; }

    public DatabaseEpoch? Epoch => Guard.Server?.Epoch;

    internal string Id => Guard.Server?.Id ?? _expectedId;

    internal ServerGuard Guard { get; }

    internal GuardedSource Reads { get; }

    internal PostgresUsage Usage { get; }

    internal LastCommits LastCommits { get; } = new();

    public async Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken)
    {
        DatabaseFacts? facts = null;
        await _start.RunAsync(ReadAsync, cancellationToken).ConfigureAwait(false);
        return facts!;

        async Task ReadAsync(NpgsqlConnection connection, CancellationToken cancel)
        {
            facts = new DatabaseFacts((string)(await Sql.ScalarAsync(connection, Location, cancel).ConfigureAwait(false))!);
            if (_renewsEmptiedStore) await EmptiedStore.DropAsync(connection, _logger, cancel).ConfigureAwait(false);
            if (await PostgresSchema.CheckVersionAsync(connection, cancel).ConfigureAwait(false) is null) return;
            facts = facts with
            {
                Id = await PostgresSchema.MetaAsync(connection, "id", cancel).ConfigureAwait(false),
                Slots = await PostgresSchema.MetaAsync(connection, "slots", cancel).ConfigureAwait(false),
                Members = await PostgresSchema.MetaAsync(connection, MetaKeys.Members, cancel).ConfigureAwait(false),
                Layout = await PostgresSchema.MetaAsync(connection, MetaKeys.Layout, cancel).ConfigureAwait(false) is { } layout
                    ? DatabaseLayout.Parse(layout)
                    : null,
            };

            // Only then is it needed. The tables may be locked by the migration of another silo, which can take long.
            if (facts.Members is not null || SlotRange.Parse(facts.Slots) is { IsEmpty: true } or (0, Slots.Count - 1)) return;
            facts = facts with { IsUsed = await Sql.WithoutTimeoutAsync(connection, IsUsed, cancel).ConfigureAwait(false) is true };
        }
    }

    public bool IsOutage(Exception exception) => exception switch
    {
        ActorsSetupException { InnerException: NpgsqlException cause } => PostgresFaults.MayPass(cause),
        NpgsqlException cause => PostgresFaults.MayPass(cause),
        _ => false,
    };

    public void Expect(string id)
    {
        _expectedId = id;
        Guard.IsAwaited = true;
    }

    public void DeferRecovery() => _check.DefersRecovery = true;

    public async Task JoinAsync(string members, CancellationToken cancellationToken)
    {
        var ids = members.Split(',');
        if (ids.Length > 1) await Reads.UseAsync(DescribeLocksAsync, cancellationToken).ConfigureAwait(false);
        var join = $"insert into actors.meta values ('{MetaKeys.Members}', $1) on conflict do nothing";
        await ExecuteAsync(join, Sql.Text(members), cancellationToken).ConfigureAwait(false);

        async Task<bool> DescribeLocksAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            var held = UnitSet.Of(SlotRange.Split(ids.Length)[Array.IndexOf(ids, server.Id)]);
            await _writes.DescribeLocksAsync(connection, held, ids.Except([server.Id]), cancellationToken).ConfigureAwait(false);
            return true;
        }
    }

    public async Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken)
    {
        var reading = Reads.QueryAsync(row => StoredFacts.ReadAsync(row, cancellationToken), cancellationToken, StoredFacts.Command());
        var facts = await reading.ConfigureAwait(false);
        Guard.Update(facts.Epoch);
        return facts.Report;
    }

    public Task<long> HighestVersionAsync(CancellationToken cancellationToken) => Reads.UseAsync(
        async (connection, _)
            => (long)(await Sql.WithoutTimeoutAsync(connection, HighestVersion, cancellationToken).ConfigureAwait(false))!,
        cancellationToken);

    public async Task RecoverAsync(long epoch, TimeSpan? hold, bool pauses, CancellationToken cancellationToken)
    {
        while (!await Reads.UseAsync(TryRecoverAsync, cancellationToken).ConfigureAwait(false))
        {
        }

        _check.DefersRecovery = false;
        await RefreshAsync(cancellationToken).ConfigureAwait(false);

        async Task<bool> TryRecoverAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            var facts = await StoredFacts.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            if (facts.Token != server.Token) return false;
            if (facts.Epoch.Number >= epoch) return true;
            var next = facts.Epoch.Next(epoch, hold, pauses);
            return await _writes.RecoverAsync(connection, facts, server.Stamp, next, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task EndHoldAsync(long epoch, CancellationToken cancellationToken)
    {
        await ExecuteAsync(EndHold, Sql.Long(epoch), cancellationToken).ConfigureAwait(false);
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task ResumeAsync(long epoch, CancellationToken cancellationToken)
    {
        await ExecuteAsync(Resume, Sql.Long(epoch), cancellationToken).ConfigureAwait(false);
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken)
    {
        var reading = Reads.QueryAsync(
            layout => [Command(layout)], (rows, _) => Sql.RowsAsync(rows, Read, cancellationToken), cancellationToken);
        return DueGroup.Of(await reading.ConfigureAwait(false));

        // During a move, a database also has copies of records that are not its own.
        static NpgsqlBatchCommand Command(DatabaseLayout? layout)
        {
            var due =
                $"""
                (select kind, key, status, slot, coalesce({LegacyQueueTags.TimeInPostgres}, least(due_at, ready_at)) as due_at
                from actors.record where due_at is not null
                union all
                select kind, key, status, slot, ready_at from actors.record where ready_at is not null and due_at is null) r
                where r.due_at <= now()
                """;
            if (layout is null) return Sql.Command(DueGroup.Query(due));
            var held = $"{due} and substr($1, {OwnedRows.UnitOf("r")} + 1, 1) = '1'";
            return Sql.Command(DueGroup.Query(held), Sql.Text(layout.Held.ToBits()));
        }

        static (DueRecord, string, long) Read(NpgsqlDataReader row)
        {
            var record = new DueRecord(RecordKey.Create(row.GetString(0), row.GetString(1)), row.GetFieldValue<DateTimeOffset>(2));
            return (record, row.GetString(3), row.GetInt64(4));
        }
    }

    public async Task<DatabaseUsage?> MeasureAsync(CancellationToken cancellationToken)
        => await Usage.MeasureAsync(cancellationToken).ConfigureAwait(false);

    /// <inheritdoc cref="OutdatedFence"/>
    internal Task UpdateFenceAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
        => OutdatedFence.ReplaceAsync(connection, _writes, cancellationToken);

    public Exception Refuse(string message, bool isTransient = false) => new ActorsSetupException(message) { IsTransient = isTransient };

    private Task<object?> ExecuteAsync(string sql, NpgsqlParameter value, CancellationToken cancellationToken)
        => Reads.UseAsync((connection, _) => Sql.ScalarAsync(connection, sql, cancellationToken, value), cancellationToken);
}

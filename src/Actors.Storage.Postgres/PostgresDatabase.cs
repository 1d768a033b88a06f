using Actors.Hosting;
using Actors.Storage.Postgres.Queries;
using Actors.Storage.Queries;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Stores records in the schema "actors" of one PostgreSQL database, which many nodes may share. The clock is that of the server.
/// </summary>
internal sealed class PostgresDatabase : IRecordDatabase, IStoreDriver, IMarkedDatabase, IVersionReader
{
    private readonly PostgresSources _sources;
    private readonly PostgresMember _member;
    private readonly GuardedSource _lists;
    private readonly DueScans _scans;
    private readonly CommitThreads _commits;
    private readonly PostgresStart _start;
    private readonly PostgresStorageOptions _options;
    private readonly PostgresFeed _feed;
    private readonly ListIndexBuilder _indexes;
    private readonly RecordIndexBuilder _recordIndexes;
    private readonly MetadataColumn _metadata;
    private readonly PostgresSiloMarks _marks;
    private readonly ClockWatch _clock;
    private readonly DiskReserve _reserve;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <param name="options">The options.</param>
    /// <param name="time">The machine's clock, which is compared with that of the server. Default: the system clock.</param>
    /// <param name="logger">Logs what the start waits for, and unsafe settings.</param>
    /// <exception cref="ActorsSetupException">An option is invalid. No connection was opened.</exception>
    public PostgresDatabase(PostgresStorageOptions options, TimeProvider? time = null, ILogger<PostgresDatabase>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _sources = new PostgresSources(options);
        _time = time ?? TimeProvider.System;
        _logger = logger ?? NullLogger<PostgresDatabase>.Instance;
        _start = new PostgresStart(
            _sources.Start,
            new PostgresStartRules("Actors:Storage", "actors", options.StartTimeout, options.AllowUnsafe),
            _time,
            _logger);
        _options = options;
        _member = new PostgresMember(_sources, _start, options, _time, _logger);
        _lists = new GuardedSource(_sources.Lists, _member.Guard);
        _scans = new DueScans(_member.Reads, _logger);
        _commits = new CommitThreads(new PostgresCommitter(_sources.Commits, _member, options), options.Lanes);
        _metadata = new MetadataColumn(options, _logger);
        _feed = new PostgresFeed(_member.Reads, _member.Guard, _metadata, options.HalfSentAge);
        _indexes = new ListIndexBuilder(_sources.Start, options, _logger);
        _recordIndexes = new RecordIndexBuilder(options, _logger);
        _marks = new PostgresSiloMarks(options, _member.Place, () => _member.Guard.IsAwaited);
        _clock = new ClockWatch(_member.Place, _time, _logger);
        _reserve = new DiskReserve(_member.Reads, _time, _logger);
        Lanes = options.Lanes;
    }

    public int Lanes { get; }

    /// <inheritdoc/>
    public bool KeepsEventMetadata => !_metadata.IsMissing;

    public string Id => _member.Id;

    ISiloMarks IMarkedDatabase.Marks => _marks;

    IQueueScanner IStoreDriver.Queue => new PostgresQueueScanner(_member.Reads, _lists);

    IDatabaseEraser IStoreDriver.Eraser => new PostgresEraser(_lists);

    IEventSearch IStoreDriver.Events => new PostgresEventSearch(_lists, _metadata);

    IStoreMember IStoreDriver.Member => _member;

    IEntryIndex IStoreDriver.Entries => field ??= new PostgresEntryIndex(_member.Reads, _lists, _indexes, _options);

    IStartIndex? IStoreDriver.Starts => _indexes.IsComplete ? new PostgresStartIndex(_lists) : null;

    public async Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
    {
        await _start.RunAsync(MigrateAsync, cancellationToken).ConfigureAwait(false);
        await _indexes.StartAsync(cancellationToken).ConfigureAwait(false);

        async Task MigrateAsync(NpgsqlConnection connection, CancellationToken cancel)
        {
            await PostgresSchema.MigrateAsync(connection, slots, _options, _logger, cancel).ConfigureAwait(false);
            await _metadata.StartAsync(connection, cancel).ConfigureAwait(false);
            await _member.Guard.OpenAsync(connection, cancel).ConfigureAwait(false);
            await _member.UpdateFenceAsync(connection, cancel).ConfigureAwait(false);
            await _recordIndexes.StartAsync(connection, cancel).ConfigureAwait(false);
        }
    }

    public Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        ArgumentNullException.ThrowIfNull(writes);
        if (_metadata.IsMissing) writes = [.. writes.Select(WithoutTraces)];
        return _commits.CommitAsync(_indexes.HasColumn ? writes : [.. writes.Select(write => write with { Start = StartQuery.Unknown })]);
    }

    public async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => await PostgresReader.ReadAsync(_member.Reads, keys, cancellationToken).ConfigureAwait(false);

    Task<IReadOnlyList<VersionSnapshot>> IVersionReader.ReadVersionsAsync(
        IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => PostgresReader.ReadVersionsAsync(_member.Reads, keys, cancellationToken);

    public Task<ReceiptSnapshot> ReadReceiptsAsync(RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
        => PostgresReader.ReadReceiptsAsync(_member.Reads, key, requestIds, cancellationToken);

    public Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => _scans.ScanAloneAsync(new DueScan(slots, TimeSpan.Zero, limit), cancellationToken);

    Task<IReadOnlyList<DueRecord>> IStoreDriver.ScanAheadAsync(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => _scans.ScanTogetherAsync(new DueScan(slots, ahead, limit), cancellationToken);

    public Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.ListAsync(_lists, query, _indexes.IsComplete, cancellationToken);

    public Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
        => PostgresListing.KindsAsync(_lists, prefix, cancellationToken);

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.CountAsync(_lists, query, _indexes.IsComplete, cancellationToken);

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.CountByStatusAsync(_lists, query, _indexes.IsComplete, cancellationToken);

    public Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => _feed.ReadAsync(after, filter, limit, cancellationToken);

    public Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken)
        => _feed.StartAsync(new FeedStart(DateTimeOffset.MaxValue), cancellationToken);

    public Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken) => _feed.StartAsync(start, cancellationToken);

    public async Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
    {
        var called = _time.GetTimestamp();
        await _reserve.KeepAsync(cancellationToken).ConfigureAwait(false);
        var now = (await _member.RefreshAsync(cancellationToken).ConfigureAwait(false)).Now;
        var isLate = _clock.IsLate(called);
        if (!_clock.Trusts(now)) return;
        while (await _member.Reads.UseAsync(PurgeReceiptsAsync, cancellationToken).ConfigureAwait(false)) { }

        // The age counts from the call. Counted from a later time, it would reach events that a subscription needs.
        if (isLate) return;
        while (await _feed.PurgeAsync(now, eventRetention, cancellationToken).ConfigureAwait(false)) { }

        async Task<bool> PurgeReceiptsAsync(NpgsqlConnection connection, VerifiedServer server)
        {
            const int chunk = 1000;
            var purge =
                $"""
                with purged as (
                    delete from actors.receipt where ctid = any (array (
                        select ctid from actors.receipt where expires_at <= now() order by expires_at limit {chunk} for update skip locked))
                    returning 1)
                select count(*) = {chunk} from purged
                """;
            return await Sql.ScalarAsync(connection, purge, cancellationToken).ConfigureAwait(false) is true;
        }
    }

    public Task PingAsync(CancellationToken cancellationToken)
        => _member.Reads.QueryAsync(static _ => Task.FromResult(true), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _metadata.DisposeAsync().ConfigureAwait(false);
        await _indexes.DisposeAsync().ConfigureAwait(false);
        await _recordIndexes.DisposeAsync().ConfigureAwait(false);
        await _commits.DisposeAsync().ConfigureAwait(false);
        await _marks.DisposeAsync().ConfigureAwait(false);
        await _sources.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>A context stays, so that its write fails instead of losing it.</summary>
    private static RecordWrite WithoutTraces(RecordWrite write)
        => write with { Events = [.. write.Events.Select(one => one.HasContext ? one : one with { Metadata = null })] };
}

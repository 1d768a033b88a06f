using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Stores records in the schema "actors" of one PostgreSQL database, which many nodes may share. The clock is that of the server.
/// </summary>
public sealed class PostgresDatabase : IRecordDatabase
{
    private readonly PostgresSources _sources;
    private readonly CommitThreads _commits;
    private readonly PostgresStart _start;
    private readonly PostgresStorageOptions _options;
    private readonly PostgresFeed _feed;
    private readonly ListIndexBuilder _indexes;
    private readonly ILogger _logger;

    /// <param name="options">The options.</param>
    /// <param name="time">The machine's clock, which is compared with that of the server. Default: the system clock.</param>
    /// <param name="logger">Logs what the start waits for, and unsafe settings.</param>
    /// <exception cref="ActorsSetupException">An option is invalid. No connection was opened.</exception>
    public PostgresDatabase(PostgresStorageOptions options, TimeProvider? time = null, ILogger<PostgresDatabase>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _sources = new PostgresSources(options);
        _commits = new CommitThreads(new PostgresCommitter(_sources.Commits, options), options.Lanes);
        _logger = logger ?? NullLogger<PostgresDatabase>.Instance;
        _start = new PostgresStart(
            _sources.Start,
            new PostgresStartRules("Actors:Storage", "actors", options.StartTimeout, options.AllowUnsafe),
            time ?? TimeProvider.System,
            _logger);
        _options = options;
        _feed = new PostgresFeed(_sources.Reads, options.HalfSentAge);
        _indexes = new ListIndexBuilder(_sources.Start, options, _logger);
        Lanes = options.Lanes;
    }

    public int Lanes { get; }

    public string Id { get; private set; } = "";

    IStartIndex? IRecordDatabase.Starts => _indexes.IsComplete ? new PostgresStartIndex(_sources.Lists) : null;

    public async Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
    {
        await _start.RunAsync(MigrateAsync, cancellationToken).ConfigureAwait(false);
        await _indexes.StartAsync(cancellationToken).ConfigureAwait(false);

        async Task MigrateAsync(NpgsqlConnection connection, CancellationToken cancel)
            => Id = await PostgresSchema.MigrateAsync(connection, slots, _options, _logger, cancel).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        ArgumentNullException.ThrowIfNull(writes);
        return _commits.CommitAsync(_indexes.HasColumn ? writes : [.. writes.Select(write => write with { Start = StartQuery.Unknown })]);
    }

    public async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => await PostgresReader.ReadAsync(_sources.Reads, keys, cancellationToken).ConfigureAwait(false);

    public Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => PostgresReader.ReadReceiptAsync(_sources.Reads, key, requestId, cancellationToken);

    public Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => PostgresReader.ScanDueAsync(_sources.Reads, slots, limit, cancellationToken);

    public Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.ListAsync(_sources.Lists, query, _indexes.IsComplete, cancellationToken);

    public Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
        => PostgresListing.KindsAsync(_sources.Lists, prefix, cancellationToken);

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.CountAsync(_sources.Lists, query, _indexes.IsComplete, cancellationToken);

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => PostgresListing.CountByStatusAsync(_sources.Lists, query, _indexes.IsComplete, cancellationToken);

    public Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => _feed.ReadAsync(after, filter, limit, cancellationToken);

    public Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken) => _feed.StartAsync(default, cancellationToken);

    public Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken) => _feed.StartAsync(start, cancellationToken);

    public async Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
    {
        const int chunk = 1000;
        int receipts;
        do
        {
            var command = _sources.Reads.CreateCommand(
                $"delete from actors.receipt where ctid = any (array (select ctid from actors.receipt where expires_at <= now() order by expires_at limit {chunk} for update skip locked))");
            await using (command.ConfigureAwait(false)) receipts = await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
        while (receipts == chunk);
        while (await _feed.PurgeAsync(eventRetention, cancellationToken).ConfigureAwait(false)) { }
    }

    public async Task PingAsync(CancellationToken cancellationToken)
    {
        var command = _sources.Reads.CreateCommand("select pg_is_in_recovery()");
        await using (command.ConfigureAwait(false))
        {
            if (await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is not true) return;
            throw new NpgsqlException("The PostgreSQL server is a replica (pg_is_in_recovery), which accepts no writes. Use the primary in the connection string.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _indexes.DisposeAsync().ConfigureAwait(false);
        await _commits.DisposeAsync().ConfigureAwait(false);
        await _sources.DisposeAsync().ConfigureAwait(false);
    }
}

using Actors.Hosting;
using Actors.Storage.Queries;
using Actors.Storage.Sqlite.Backups;
using Actors.Storage.Sqlite.Queries;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>
/// Stores records in one SQLite file. One thread writes, with one transaction per batch. Two threads read: one for single records and
/// one for listings, so that a long listing does not delay activations. The clock is that of the machine, without its jumps.
/// </summary>
internal sealed class SqliteDatabase(SqliteStorageOptions options, TimeProvider time) : IRecordDatabase, IStoreDriver
{
    private readonly SlewingTimeProvider _clock = new(time);
    private readonly SemaphoreSlim _opening = new(1, 1);
    private FileStream? _owner;
    private Threads? _threads;
    private SqliteMember? _member;
    private string _id = "";
    private bool _closed;

    public int Lanes => 1;

    /// <inheritdoc/>
    public bool KeepsEventMetadata => true;

    public string Id => _id;

    IStartIndex IStoreDriver.Starts => new SqliteStartIndex(Open.Lister, Open.Writer);

    IEntryIndex IStoreDriver.Entries => new SqliteEntryIndex(Open.Lister, Open.Writer, _clock);

    IQueueScanner IStoreDriver.Queue => new SqliteQueueScanner(Open.Reader, Open.Lister, _clock);

    IDatabaseEraser IStoreDriver.Eraser => new SqliteEraser(Open.Lister, Open.Writer, Open.Gaps);

    IEventSearch IStoreDriver.Events => new SqliteEventSearch(Open.Lister);

    IStoreMember IStoreDriver.Member => Member;

    /// <summary>The full path of the file.</summary>
    internal string FilePath => Path.GetFullPath(options.Path);

    private SqliteMember Member
        => _member ?? LazyInitializer.EnsureInitialized(ref _member, () => new SqliteMember(this, _clock, new WriteFailures(time)));

    internal FileStream LockFile => _owner ?? throw new InvalidOperationException("The database is not open. Call MigrateAsync first.");

    internal SqliteThread Reader => Open.Reader;

    internal SqliteThread Lister => Open.Lister;

    private Threads Open => _threads ?? throw new InvalidOperationException("The database is not open. Call MigrateAsync first.");

    public async Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
    {
        _id = await OpenAsync((session, path) => SqliteSchema.Migrate(session, path, slots), cancellationToken).ConfigureAwait(false);
        await OpenAsync((session, _) => Member.Open(session), cancellationToken).ConfigureAwait(false);
    }

    // The next batch is collected on the writer's own thread: switching to the thread pool and back would cost more.
    public Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        return Open.Writer.RunThroughAsync(session => _member!.Commit(session, writes));
    }

    public Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => Open.Reader.RunAsync(session => SqliteReader.Read(session, keys, _clock.GetUtcNow()), cancellationToken);

    public Task<ReceiptSnapshot> ReadReceiptsAsync(RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
        => Open.Reader.RunAsync(session => SqliteReader.ReadReceipts(session, key, requestIds, _clock.GetUtcNow()), cancellationToken);

    public Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => ((IStoreDriver)this).ScanAheadAsync(slots, TimeSpan.Zero, limit, cancellationToken);

    Task<IReadOnlyList<DueRecord>> IStoreDriver.ScanAheadAsync(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteReader.ScanDue(session, slots, ahead, limit, _clock.GetUtcNow()), cancellationToken);

    public Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteListing.List(session, query), cancellationToken);

    public Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteListing.Kinds(session, prefix), cancellationToken);

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteListing.Count(session, query), cancellationToken);

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteListing.CountByStatus(session, query), cancellationToken);

    public Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteReader.ReadFeed(session, after, filter, limit), cancellationToken);

    public Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => Open.Lister.RunAsync(session => SqliteReader.FeedStart(session, start), cancellationToken);

    public Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken)
        => Open.Reader.RunAsync(SqliteReader.FeedEnd, cancellationToken);

    public async Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
    {
        // One transaction at a time, so that commits can run in between.
        var now = _clock.GetUtcNow();
        while (await Open.Writer.RunAsync(session => SqliteWriter.PurgeReceipts(session, now), cancellationToken).ConfigureAwait(false)) { }
        while (await Open.Writer.RunAsync(session => SqliteWriter.PurgeEvents(session, now - eventRetention), cancellationToken).ConfigureAwait(false)) { }
    }

    public Task PingAsync(CancellationToken cancellationToken)
        => Open.Reader.RunAsync(session => session.Scalar("select 1"), cancellationToken);

    /// <summary>Completes the work in progress, closes the file, and releases it for other nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_closed) return;
            _closed = true;
            if (_threads is not null) await _threads.DisposeAsync().ConfigureAwait(false);
            if (_owner is not null) await _owner.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Takes the file, and runs a function on the thread of the writer.</summary>
    internal async Task<T> OpenAsync<T>(Func<SqliteSession, string, T> prepare, CancellationToken cancellationToken)
    {
        var path = FilePath;
        await _opening.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            _threads ??= OpenThreads(path);
            return await _threads.Writer.RunAsync(session => prepare(session, path), cancellationToken).ConfigureAwait(false);
        }
        catch (SqliteException exception)
        {
            throw new ActorsSetupException(
                $"The database file '{path}' cannot be used: {exception.Message}. "
                + "Check that it is a SQLite file, that the node can write it, and that the disk is not full.",
                exception)
            { IsTransient = IsTransient(exception) };
        }
        finally
        {
            _opening.Release();
        }
    }

    private static bool IsTransient(SqliteException exception) => exception.SqliteErrorCode
        is SQLitePCL.raw.SQLITE_BUSY or SQLitePCL.raw.SQLITE_LOCKED or SQLitePCL.raw.SQLITE_NOMEM or SQLitePCL.raw.SQLITE_IOERR
        or SQLitePCL.raw.SQLITE_FULL or SQLitePCL.raw.SQLITE_CANTOPEN;

    private Threads OpenThreads(string path)
    {
        try
        {
            PrivateFiles.CreateFolder(Path.GetDirectoryName(path)!);

            // Before the lock for a restore that holds it, and after it for one that was killed in between.
            SqliteRestore.RefuseMarked(path);
            _owner ??= OwnerLock.Take(path);
            SqliteRestore.RefuseMarked(path);
            PrivateFiles.CreateDatabase(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ActorsSetupException(
                $"The folder of the database file '{path}' is not writable: {exception.Message} "
                + "Give the node's user write access, or configure another path.",
                exception)
            { IsTransient = IsDiskFull(exception) };
        }

        return new Threads(path);
    }

    /// <summary>The codes are ENOSPC of Unix, and ERROR_DISK_FULL of Windows.</summary>
    private static bool IsDiskFull(Exception exception) => exception is IOException { HResult: 28 or unchecked((int)0x80070070) };

    private sealed class Threads(string path) : IAsyncDisposable
    {
        private PageGaps? _gaps;

        internal SqliteThread Writer { get; } = new("sqlite writer", new SqliteSession(path));

        internal SqliteThread Reader { get; } = new("sqlite reader", new SqliteSession(path));

        internal SqliteThread Lister { get; } = new("sqlite lister", new SqliteSession(path));

        internal PageGaps Gaps => LazyInitializer.EnsureInitialized(ref _gaps, () => new PageGaps(path, Writer));

        public async ValueTask DisposeAsync()
        {
            await Reader.DisposeAsync().ConfigureAwait(false);
            await Lister.DisposeAsync().ConfigureAwait(false);
            await Writer.DisposeAsync().ConfigureAwait(false);
            Gaps.Dispose();
        }
    }
}

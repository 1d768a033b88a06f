using System.Security.Cryptography;
using Actors.Storage;

namespace Actors.Records;

/// <summary>
/// The record of a grain: idempotent commands and linearizable reads, on top of <see cref="RecordCommits{TState}"/>. See README.md in this
/// folder for why every reply can be trusted.
/// </summary>
/// <remarks>
/// Not thread-safe: everything runs on the owning grain's scheduler, and no await leaves it. Code between two awaits is atomic.
/// </remarks>
/// <param name="key">The key of the record.</param>
/// <param name="store">The store.</param>
/// <param name="type">The type of the record.</param>
/// <param name="time">The process's clock. No decision sees its wall time.</param>
/// <param name="deactivate">Called once, with the cause, when the activation must end because its state cannot be trusted.</param>
/// <param name="blocked">Called when a commit starts to wait for a user's transaction.</param>
internal sealed class RecordCell<TState>(
    RecordKey key, StoreRecords store, RecordType<TState> type, TimeProvider time, Action<Exception?> deactivate, Action? blocked = null)
    where TState : class
{
    private const int LargeStateLength = 32 * 1024;

    private static readonly TimeSpan SnapshotAgeMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ClockReadMax = TimeSpan.FromMilliseconds(1);

    private readonly RecordCommits<TState> _commits = new(key, store, type, time, deactivate, blocked);
    private readonly Dictionary<string, (string Id, Guid BodyHash, Task Reply)> _requests = [];
    private long _readVersion;

    /// <summary>The newest applied state and its version. It may not be durable yet, so replies must pass the gate.</summary>
    public RecordImage<TState> Image => _commits.Newest;

    /// <inheritdoc cref="RecordCommits{TState}.Committed"/>
    public RecordImage<TState> Committed => _commits.Committed;

    /// <summary>When the row that this activation read was written, by the database's clock; null if there was none.</summary>
    public DateTimeOffset? LoadedUpdatedAt { get; private set; }

    /// <summary>Since when a commit has been waiting for a user's transaction that holds the row; null if none is.</summary>
    public DateTimeOffset? BlockedSince => _commits.BlockedSince;

    /// <inheritdoc cref="RecordCommits{TState}.HasEnded"/>
    public bool HasEnded => _commits.HasEnded;

    public RecordType<TState> Type => type;

    public CommitSignal Signal => _commits.Signal;

    /// <summary>The current time for a state machine.</summary>
    public Moment Now => _commits.Now;

    /// <summary>Reads the row. Call this once, before anything else.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var asked = time.GetTimestamp();
        var snapshot = await ReadRowAsync(cancellationToken);

        // The activation's clock starts at the snapshot's time, so after a freeze it would lag, and its due work with it. A slow database
        // alone, or a wrong wall clock alone, is no reason to read twice.
        var isOld = time.GetElapsedTime(asked) > SnapshotAgeMax && time.GetUtcNow() - snapshot.Now > SnapshotAgeMax;
        if (isOld) snapshot = await ReadRowAsync(cancellationToken);
        Start(snapshot, asked);
        LoadedUpdatedAt = snapshot.Record?.UpdatedAt;
        _readVersion = _commits.Committed.Version;
    }

    /// <summary>
    /// Begins without a row, instead of <see cref="LoadAsync"/>. Only the commit of an insert proves that there was none.
    /// </summary>
    /// <param name="floor">The highest floor of the kind that is known.</param>
    /// <param name="utc">The database's clock.</param>
    /// <param name="lag">By how much that may be behind.</param>
    public void AssumeAbsent(long floor, DateTimeOffset utc, TimeSpan lag)
        => _commits.Start(new RecordSnapshot(Record: null, floor, utc), time.GetTimestamp(), lag);

    /// <summary>Begins with a row that the caller has read, instead of <see cref="LoadAsync"/>.</summary>
    public void Assume(RecordSnapshot snapshot) => _commits.Start(snapshot, time.GetTimestamp(), lag: TimeSpan.Zero);

    /// <inheritdoc cref="RecordClock.Backdate"/>
    public void Backdate(long timestamp, TimeSpan max) => _commits.Clock.Backdate(timestamp, max);

    /// <summary>Applies a command to the newest state at once, and replies when everything that the reply depends on is durable.</summary>
    /// <param name="decide">A pure function. It runs again on another image if an earlier command is dropped.</param>
    /// <param name="request">Makes the command idempotent. Null for commands that already are.</param>
    /// <exception cref="RecordFaultException">Another activation has written, the record is overloaded, or the outcome is unknown.</exception>
    /// <exception cref="OtherTenantException">The record belongs to another tenant than the caller's. Nothing was written.</exception>
    /// <exception cref="RecordTooLargeException">The state would be too large. Nothing was written.</exception>
    /// <exception cref="RequestIdReusedException">The request id belongs to another body. Nothing was written.</exception>
    public Task<TReply> ExecuteAsync<TReply>(
        Func<RecordImage<TState>, Moment, Decision<TState, TReply>> decide, RequestIdentity<TReply>? request = null)
    {
        if (request is not null && _requests.TryGetValue(request.MeetingId, out var running))
        {
            // The same request shares the reply of the one in progress. Another one must wait until it is known who owns the id.
            return running.Id == request.Id && running.BodyHash == request.BodyHash
                ? ShareAsync((Task<TReply>)running.Reply, decide, request)
                : AfterAsync(running.Reply, decide, request);
        }

        if (_commits.WaitingCount >= store.WaitingCommandsMax)
        {
            return Task.FromException<TReply>(RecordFaults.Overloaded(key, $"{_commits.WaitingCount} commands are already waiting. Try again later."));
        }

        if (request is null) return _commits.ApplyAsync(new PendingCommand<TState, TReply>(decide, null));
        var reply = ExecuteOnceAsync(decide, request);
        if (!reply.IsCompleted)
        {
            _requests.Add(request.MeetingId, (request.Id, request.BodyHash, reply));
            _ = ForgetAsync(request.MeetingId, reply);
        }

        return reply;
    }

    /// <summary>Completes when everything that was applied so far is durable.</summary>
    public Task GateAsync() => ExecuteAsync(static (_, _) => Decide.Keep<TState, bool>(true));

    /// <summary>
    /// A linearizable read: the reply passes the gate, and then the store confirms that no other activation has written. While a user's
    /// transaction blocks the commits, it uses the committed state and does not wait.
    /// </summary>
    /// <exception cref="RecordFaultException">Another activation has written, or the store could not be read.</exception>
    public async Task<T> ReadAsync<T>(Func<RecordImage<TState>, Moment, T> read)
    {
        var answer = await _commits.ReadAsync(read);
        return await ConfirmAsync(async () =>
        {
            // Reading the row would copy a large state for every reader. The look-up of a receipt returns only the row's version.
            if (_commits.StoredLength > LargeStateLength)
            {
                return (answer, (await store.ReadReceiptAsync(key, "version", CancellationToken.None)).Version);
            }

            var sent = _commits.Now.Elapsed;
            var snapshot = await store.ReadVersionAsync(key, CancellationToken.None);
            _commits.Clock.Correct(snapshot.Now, sent);
            return (answer, snapshot.Version);
        });
    }

    /// <summary>
    /// Confirms with the store that no other activation has written. A reply that changed nothing, such as a refusal, rests on memory alone, so
    /// it must be sent after this.
    /// </summary>
    /// <exception cref="RecordFaultException">Another activation has written, or the store could not be read.</exception>
    public Task ConfirmAsync() => ReadAsync(static (_, _) => true);

    /// <summary>
    /// Ensures that no earlier activation can still write, by writing the row unchanged unless this activation has already written. A refusal
    /// after this is final, even if an earlier activation has applied the same request and its commit is still in progress.
    /// </summary>
    /// <param name="make">Creates an empty row if there is none. Null if it is harmless when an earlier activation creates one.</param>
    /// <exception cref="RecordFaultException">Another activation has written, or the outcome is unknown.</exception>
    public Task FenceAsync(Func<RecordImage<TState>, Decision<TState, bool>>? make = null) => ExecuteAsync((image, _) =>
    {
        if (image.Version != _readVersion) return Decide.Keep<TState, bool>(true);
        return image.State is { } state ? Decide.Write(state, true) : make?.Invoke(image) ?? Decide.Keep<TState, bool>(true);
    });

    /// <summary>Returns the stored receipt of a request, if it was carried out. Confirms like <see cref="ReadAsync"/>.</summary>
    public async Task<StoredReceipt?> FindReceiptAsync(string requestId)
    {
        var snapshot = await ConfirmAsync(async () =>
        {
            var found = await store.ReadReceiptAsync(key, requestId, CancellationToken.None);
            return (found, found.Version);
        });
        return snapshot.Receipt;
    }

    /// <summary>Completes when this activation's attempt of the request has ended. Never fails.</summary>
    public async Task WhenSettledAsync(string requestId)
    {
        if (_requests.TryGetValue(requestId, out var running))
        {
            await running.Reply.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Returns the last committed state without asking the store. Ends the activation if the store was restored.</summary>
    public RecordImage<TState> PeekCommitted()
    {
        _commits.EndIfRecovered();
        return _commits.Committed;
    }

    /// <summary>Completes when no commit is in progress.</summary>
    public Task DrainAsync() => _commits.Running;

    private async Task<RecordSnapshot> ReadRowAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await store.AskAsync(one => one.ReadAsync(key, cancellationToken));
        }
        catch (RecordFaultException fault) when (fault.Cause is CryptographicException)
        {
            throw RecordFaults.Undecryptable(key, fault.Cause);
        }
    }

    /// <summary>The database has read its clock at some moment within the duration of the read.</summary>
    private void Start(RecordSnapshot snapshot, long asked)
    {
        var (utc, timestamp) = ReadClock();
        var duration = time.GetElapsedTime(asked, timestamp);
        var age = utc - snapshot.Now;
        if (age < TimeSpan.Zero) age = TimeSpan.Zero;
        if (time is ISharedClock)
        {
            // A test can still have given a database another clock.
            _commits.Start(age <= duration ? snapshot with { Now = snapshot.Now + age } : snapshot, timestamp, lag: TimeSpan.Zero);
            return;
        }

        // A freeze before the read must not lengthen every delay of the activation. The wall clock shows that the answer is fresh.
        var lagMax = SnapshotAgeMax + age;
        _commits.Start(snapshot, timestamp, duration < lagMax ? duration : lagMax);
    }

    /// <summary>Reads again if a test has moved its clock between the two values. The activation would lag by that jump.</summary>
    private (DateTimeOffset Utc, long Timestamp) ReadClock()
    {
        while (true)
        {
            var before = time.GetTimestamp();
            var utc = time.GetUtcNow();
            var after = time.GetTimestamp();
            if (time is not ISharedClock || time.GetElapsedTime(before, after) < ClockReadMax) return (utc, after);
        }
    }

    private async Task<TReply> ExecuteOnceAsync<TReply>(
        Func<RecordImage<TState>, Moment, Decision<TState, TReply>> decide, RequestIdentity<TReply> request)
    {
        var pending = new PendingCommand<TState, TReply>(decide, request);
        var reply = await _commits.ApplyAsync(pending);
        if (pending.Writes || pending.Replayed) return reply;

        // A command that changed nothing leaves no receipt. So before its reply, ask the store whether an earlier attempt was carried out. That
        // can still happen later, so a machine must write what is final, such as a refusal.
        foreach (var id in request.Ids)
        {
            if (await FindReceiptAsync(id) is not { } receipt) continue;
            return request.Fits(receipt) ? request.Read(receipt) : throw new RequestIdReusedException(request.Id, receipt);
        }

        return reply;
    }

    private async Task<TReply> ShareAsync<TReply>(
        Task<TReply> other, Func<RecordImage<TState>, Moment, Decision<TState, TReply>> decide, RequestIdentity<TReply> request)
    {
        try
        {
            return await other;
        }
        catch (Exception exception) when (exception is not RecordFaultException)
        {
            // It belongs to the other attempt's decision, and nothing was written. That attempt must be forgotten first.
            await Task.Yield();
            return await ExecuteAsync(decide, request);
        }
    }

    private async Task<TReply> AfterAsync<TReply>(
        Task other, Func<RecordImage<TState>, Moment, Decision<TState, TReply>> decide, RequestIdentity<TReply> request)
    {
        await other.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return await ExecuteAsync(decide, request);
    }

    private async Task ForgetAsync(string requestId, Task reply)
    {
        await reply.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _requests.Remove(requestId);
    }

    private async Task<T> ConfirmAsync<T>(Func<Task<(T Snapshot, long StoredVersion)>> read)
    {
        await _commits.ReadAsync(static (_, _) => true);
        var (before, idle, sentBefore) = (_commits.Committed, _commits.Running.IsCompleted, _commits.SentVersion);
        var (snapshot, storedVersion) = await store.AskAsync(_ => read());
        _commits.EndIfRecovered();

        // A write without a response yet may have this version, or be fenced by it.
        if (storedVersion > _commits.Committed.Version && storedVersion <= _commits.SentVersion) await _commits.ReadAsync(static (_, _) => true);

        // A version only falls if the store was restored or has failed over. Otherwise only this activation can have removed the row.
        var lost = before.Exists && storedVersion < before.Version && (storedVersion > 0 || (idle && sentBefore == _commits.SentVersion));
        if (storedVersion <= _commits.Committed.Version && !lost && !_commits.HasEnded) return snapshot;
        var fault = RecordFaults.Fenced(key, "another activation has written");
        _commits.End(fault);
        throw fault;
    }
}

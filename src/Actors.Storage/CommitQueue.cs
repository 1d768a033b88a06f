using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>
/// Group commit: while one batch is being committed, the next one fills. No timer decides when a batch is sent: it is sent when the
/// previous one is done. So a single writer does not wait, and many writers share a disk flush. A second lane is only used while more
/// writes wait than a larger batch would benefit from.
/// </summary>
internal sealed class CommitQueue : IAsyncDisposable
{
    // Measured on PostgreSQL: below this number of rows one larger batch is faster than two at the same time.
    private const int NextLaneRows = 192;

    // The number of writes that are completed one after another. One by one, each would pass through the thread pool's queue; all
    // together would leave the other cores idle.
    private const int ShareSize = 32;

    private readonly IRecordDatabase _database;
    private readonly RecordStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly CommitFaults _faults;
    private readonly ContextGuard _contexts;
    private readonly Lock _gate = new();
    private readonly Queue<Pending> _waiting = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _last;
    private long _waitingBytes;
    private int _lanes;
    private bool _closed;

    internal CommitQueue(IRecordDatabase database, RecordStoreOptions options, TimeProvider time, ILogger logger)
    {
        _database = database;
        _options = options;
        _time = time;
        _faults = new CommitFaults(logger, time);
        _contexts = new ContextGuard(logger);
        StoreInstruments.Opened(this);
    }

    /// <summary>Called with the writes of each batch that the database has answered. It must not block or throw.</summary>
    internal Action<RecordWrite[]>? OnAnswered { get; init; }

    /// <summary>Commits a write elsewhere, or later, because the database does not accept its slot now.</summary>
    internal Func<RecordWrite, Task<WriteResult>>? OnMoved { get; init; }

    /// <summary>The number of waiting writes. For a gauge, so it may be outdated.</summary>
    internal int Depth => _waiting.Count;

    /// <summary>The number of lanes that are sending. May be outdated too.</summary>
    internal int BusyLanes => _lanes;

    internal Task<WriteResult> CommitAsync(RecordWrite write)
    {
        if (!_database.KeepsEventMetadata) _contexts.RefuseContext(write);
        var pending = new Pending(write, _time.GetTimestamp());
        Enqueue(pending);
        return pending.Task;
    }

    /// <summary>Accepts no more writes, and completes when all accepted ones are done.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _closed = true;
            if (_lanes == 0) _drained.TrySetResult();
        }

        await _drained.Task.ConfigureAwait(false);
        StoreInstruments.Closed(this);
    }

    private void Enqueue(Pending pending)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closed, typeof(RecordStore));

            // A single write never exceeds the limit, so an empty queue accepts any.
            if (_waiting.Count >= _options.WaitingRowsMax || (_waiting.Count > 0 && _waitingBytes + pending.Size > _options.WaitingBytesMax))
            {
                StoreInstruments.Refused("commits");
                throw new StoreOverloadedException("Too many writes are waiting for the database.");
            }

            pending.Number = ++_last;
            Wait(pending);
            if (_lanes > 0 && (_lanes >= _database.Lanes || _waiting.Count < NextLaneRows)) return;
            _lanes++;
        }

        // Not on the caller's scheduler, which may be that of a grain.
        ThreadPool.UnsafeQueueUserWorkItem(static queue => _ = queue.RunLaneAsync(), this, preferLocal: false);
    }

    private void Wait(Pending pending)
    {
        _waiting.Enqueue(pending);
        _waitingBytes += pending.Size;
    }

    private async Task RunLaneAsync()
    {
        var batch = new List<Pending>();
        while (Gather(batch))
        {
            await SendAsync(batch).ConfigureAwait(false);
            batch.Clear();
        }
    }

    /// <summary>Takes the next batch, sorted, with each key once. Returns false, and closes this lane, if too little is waiting.</summary>
    private bool Gather(List<Pending> batch)
    {
        lock (_gate)
        {
            if (_waiting.Count == 0 || (_lanes > 1 && _waiting.Count < NextLaneRows))
            {
                // The other lane's next batch takes the rest.
                _lanes--;
                if (_closed && _lanes == 0) _drained.TrySetResult();
                return false;
            }

            for (var size = 0; batch.Count < _options.BatchRowsMax && size < _options.BatchBytesMax && _waiting.TryDequeue(out var pending);)
            {
                batch.Add(pending);
                size += pending.Size;
                _waitingBytes -= pending.Size;
            }
        }

        // Outside the lock, which every writer needs. Sorted by key, then by order of arrival.
        batch.Sort(static (x, y) => x.Write.Key.CompareTo(y.Write.Key) is var byKey and not 0 ? byKey : x.Number.CompareTo(y.Number));
        PutBackRepeats(batch);
        return true;
    }

    private void PutBackRepeats(List<Pending> batch)
    {
        List<Pending>? repeats = null;
        var kept = 1;
        for (var i = 1; i < batch.Count; i++)
        {
            if (batch[i].Write.Key == batch[kept - 1].Write.Key) (repeats ??= []).Add(batch[i]);
            else batch[kept++] = batch[i];
        }

        if (repeats is null) return;
        batch.RemoveRange(kept, batch.Count - kept);
        lock (_gate)
        {
            foreach (var repeat in repeats) Wait(repeat);
        }
    }

    private async Task SendAsync(List<Pending> batch)
    {
        var (sent, writes) = (batch.ToArray(), new RecordWrite[batch.Count]);
        for (var i = 0; i < writes.Length; i++) writes[i] = sent[i].Write;
        var started = _time.GetTimestamp();
        Observe(batch);
        try
        {
            AssertSendable(sent);
            var results = await _database.CommitAsync(writes).ConfigureAwait(false);
            // Thrown here, it makes the outcome unknown. Where the writes are completed, it would end the process.
            if (results.Count != writes.Length) throw new InvalidOperationException($"The database returned {results.Count} results for {writes.Length} writes.");
            if (results.Contains(WriteResult.Unknown)) throw new InvalidOperationException("The database returned no definite result.");
            Settle(sent, (pending, i) => Complete(pending, results[i]));
            OnAnswered?.Invoke(writes);
            StoreInstruments.Answered(results, _time.GetElapsedTime(started));
        }
        catch (WritesFailedException failed)
        {
            Settle(sent, (pending, i) =>
            {
                if (failed.Errors.TryGetValue(i, out var error)) pending.TrySetException(new WriteFailedException(error));
                else Complete(pending, failed.Results[i]);
            });
            OnAnswered?.Invoke(writes);
            StoreInstruments.Answered(failed.Results, _time.GetElapsedTime(started));
            StoreInstruments.Failed(failed.Errors.Count);
            _faults.Report(failed.Errors.Count, failed.Errors.Values.First());
        }
        catch (StoreOverloadedException refused)
        {
            StoreInstruments.Refused("commits", writes.Length);
            _faults.Report(writes.Length, refused);
            Settle(sent, (pending, _) => pending.TrySetException(refused));
        }
        catch (Exception exception)
        {
            StoreInstruments.Unknown(writes.Length);
            _faults.Report(writes.Length, exception);
            var unknown = new CommitUnknownException(exception);
            Settle(sent, (pending, _) => pending.TrySetException(unknown));
        }
    }

    private static void AssertSendable(Pending[] sent)
    {
        for (var i = 0; i < sent.Length; i++)
        {
            if (sent[i].Task.IsCompleted) throw new UnreachableException("A write is sent after it was answered.");
            if (i > 0 && sent[i - 1].Write.Key >= sent[i].Write.Key) throw new UnreachableException("A batch is not in strict key order.");
        }
    }

    /// <summary>
    /// Completes the writes on the thread pool: the current thread may belong to the database, which needs it for the next batch.
    /// </summary>
    private static void Settle(Pending[] sent, Action<Pending, int> settle)
    {
        for (var from = 0; from < sent.Length; from += ShareSize)
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static share =>
                {
                    for (var i = share.From; i < Math.Min(share.From + ShareSize, share.Sent.Length); i++) share.Settle(share.Sent[i], i);
                },
                (Sent: sent, Settle: settle, From: from), preferLocal: false);
        }
    }

    private void Complete(Pending pending, WriteResult result)
    {
        if (result != WriteResults.Moved) pending.TrySetResult(result);
        else OnMoved!(pending.Write).ContinueWith(pending.TrySetFromTask, TaskScheduler.Default);
    }

    private void Observe(List<Pending> batch)
    {
        var oldest = long.MaxValue;
        foreach (var pending in batch)
        {
            oldest = Math.Min(oldest, pending.Since);
            foreach (var span in pending.Write.Spans) span.Sent(batch.Count);
        }

        StoreInstruments.Sent(batch.Count, _time.GetElapsedTime(oldest));
    }

    // Continuations run synchronously, before the next write of the same share. Grains switch to their own scheduler.
    private sealed class Pending(RecordWrite write, long since) : TaskCompletionSource<WriteResult>
    {
        internal RecordWrite Write { get; } = write;

        internal int Size { get; } = WriteRules.Size(write);

        /// <summary>When the write was added, as a timestamp.</summary>
        internal long Since { get; } = since;

        /// <summary>The order of arrival.</summary>
        internal long Number { get; set; }
    }
}

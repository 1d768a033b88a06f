using System.Threading.Channels;

namespace Actors.Storage;

/// <summary>Batches reads as <see cref="CommitQueue"/> batches writes: requests that arrive during a read share the next one.</summary>
internal sealed class ReadLane : IAsyncDisposable
{
    private const int BatchMax = 256;

    private readonly IRecordDatabase _database;
    private readonly Channel<Pending> _queue = Channel.CreateUnbounded<Pending>();
    private readonly int _waitingMax;
    private readonly Task _loop;

    internal ReadLane(IRecordDatabase database, int waitingMax)
    {
        _database = database;
        _waitingMax = waitingMax;
        using var flow = ExecutionContext.SuppressFlow();
        _loop = Task.Run(RunAsync);
    }

    internal Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var pending = new PendingRow(key);
        Enqueue(pending);
        return pending.Completion.Task.WaitAsync(cancellationToken);
    }

    internal Task<VersionSnapshot> ReadVersionAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var pending = new PendingVersion(key);
        Enqueue(pending);
        return pending.Completion.Task.WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        _queue.Writer.TryComplete();
        await _loop.ConfigureAwait(false);
    }

    private void Enqueue(Pending pending)
    {
        // Concurrent callers may exceed the limit slightly. It only bounds the use of memory.
        if (_queue.Reader.Count >= _waitingMax)
        {
            StoreInstruments.Refused("reads");
            throw new StoreOverloadedException("Too many reads are waiting for the database.");
        }

        if (!_queue.Writer.TryWrite(pending)) throw new ObjectDisposedException(nameof(RecordStore), "The store is closed.");
    }

    private async Task RunAsync()
    {
        var batch = new List<Pending>();
        while (await _queue.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            batch.Clear();
            while (batch.Count < BatchMax && _queue.Reader.TryRead(out var pending)) batch.Add(pending);
            try
            {
                await SendAsync(batch).ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                foreach (var pending in batch) pending.Fail(exception);
            }
        }
    }

    // If one caller needs its row, all rows are read: a second round trip would cost more.
    private Task SendAsync(List<Pending> batch)
    {
        RecordKey[] keys = [.. batch.Select(pending => pending.Key)];
        if (_database is IVersionReader reader && batch.TrueForAll(pending => pending is PendingVersion)) return ReadVersionsAsync(reader);
        return ReadRowsAsync();

        async Task ReadVersionsAsync(IVersionReader reader)
        {
            var versions = await reader.ReadVersionsAsync(keys, CancellationToken.None).ConfigureAwait(false);
            for (var i = 0; i < batch.Count; i++)
            {
                if (versions[i] == VersionSnapshot.Moved) batch[i].Fail(new LayoutChangedException());
                else ((PendingVersion)batch[i]).Completion.TrySetResult(versions[i]);
            }
        }

        async Task ReadRowsAsync()
        {
            var rows = await _database.ReadAsync(keys, CancellationToken.None).ConfigureAwait(false);
            for (var i = 0; i < batch.Count; i++)
            {
                if (rows[i].IsMoved) batch[i].Fail(new LayoutChangedException());
                else batch[i].Complete(rows[i]);
            }
        }
    }

    private abstract class Pending(RecordKey key)
    {
        internal RecordKey Key { get; } = key;

        internal abstract void Complete(RecordSnapshot row);

        internal abstract void Fail(Exception exception);
    }

    private abstract class Pending<T>(RecordKey key) : Pending(key)
    {
        internal TaskCompletionSource<T> Completion { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal override void Fail(Exception exception) => Completion.TrySetException(exception);
    }

    private sealed class PendingRow(RecordKey key) : Pending<RecordSnapshot>(key)
    {
        internal override void Complete(RecordSnapshot row) => Completion.TrySetResult(row);
    }

    private sealed class PendingVersion(RecordKey key) : Pending<VersionSnapshot>(key)
    {
        internal override void Complete(RecordSnapshot row) => Completion.TrySetResult(VersionSnapshot.Of(row));
    }
}

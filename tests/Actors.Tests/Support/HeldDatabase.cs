using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;

namespace Actors.Tests.Support;

/// <summary>A database in memory that answers nothing while it is held.</summary>
internal sealed class HeldDatabase() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
{
    private TaskCompletionSource _gate = Opened();
    private int _asked;
    private int _lookUps;

    /// <summary>How many batches and queries have been asked for since it was last held.</summary>
    internal int Asked => Volatile.Read(ref _asked);

    /// <summary>Whether receipts cannot be read, as in a store with too many look-ups.</summary>
    internal bool RefusesReceipts { get; set; }

    /// <summary>How often receipts have been read.</summary>
    internal int LookUps => Volatile.Read(ref _lookUps);

    internal void Hold()
    {
        _gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _asked = 0;
    }

    internal void LetGo() => _gate.TrySetResult();

    internal async Task WaitForAskedAsync(int count)
    {
        await Eventually.HoldsAsync(() => Asked >= count);
    }

    public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        await PassAsync();
        return await Inner.CommitAsync(writes);
    }

    public override async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
    {
        await PassAsync();
        return await Inner.ReadAsync(keys, cancellationToken);
    }

    public override async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        await PassAsync();
        return await Inner.ListAsync(query, cancellationToken);
    }

    public override Task<ReceiptSnapshot> ReadReceiptsAsync(
        RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
    {
        if (RefusesReceipts) throw new StoreOverloadedException("Too many.");
        Interlocked.Increment(ref _lookUps);
        return Inner.ReadReceiptsAsync(key, requestIds, cancellationToken);
    }

    private Task PassAsync()
    {
        Interlocked.Increment(ref _asked);
        return _gate.Task;
    }

    private static TaskCompletionSource Opened()
    {
        var gate = new TaskCompletionSource();
        gate.SetResult();
        return gate;
    }
}

using Actors.Storage;

namespace Actors.Testing.Storage;

/// <summary>A database with injected faults: commits can fail as on a real network, and reads of receipts can be delayed.</summary>
internal sealed class FaultyDatabase(IRecordDatabase inner, TimeProvider time) : DatabaseDecorator(inner)
{
    /// <summary>Chooses a fault for each commit. Default: none.</summary>
    public Func<IReadOnlyList<RecordWrite>, CommitFault> OnCommit { get; set; } = _ => CommitFault.None;

    /// <summary>Delays the result of reading a receipt, after the read. Default: no delay.</summary>
    public Func<RecordKey, Task> OnReceiptRead { get; set; } = _ => Task.CompletedTask;

    /// <summary>The delay of <see cref="CommitFault.Delay"/>. Default: 100 ms.</summary>
    public TimeSpan Delay { get; set; } = TimeSpan.FromMilliseconds(100);

    private protected override bool MayChangeScans => false;

    public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        var fault = OnCommit(writes);
        if (fault == CommitFault.ThrowBefore) throw new IOException("Injected: the commit did not arrive.");
        if (fault == CommitFault.Busy) return [.. writes.Select(_ => WriteResult.Busy)];
        if (fault == CommitFault.Delay) await Task.Delay(Delay, time).ConfigureAwait(false);
        var results = await Inner.CommitAsync(writes).ConfigureAwait(false);
        if (fault == CommitFault.Duplicate) await Inner.CommitAsync(writes).ConfigureAwait(false);
        return fault == CommitFault.ThrowAfter ? throw new IOException("Injected: the acknowledgement was lost.") : results;
    }

    public override async Task<ReceiptSnapshot> ReadReceiptsAsync(
        RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
    {
        var snapshot = await Inner.ReadReceiptsAsync(key, requestIds, cancellationToken).ConfigureAwait(false);
        await OnReceiptRead(key).ConfigureAwait(false);
        return snapshot;
    }
}

/// <summary>What happens to one commit on its way to the database or back.</summary>
internal enum CommitFault
{
    None = 0,

    /// <summary>The commit never arrives. It throws, and nothing was written.</summary>
    ThrowBefore = 1,

    /// <summary>The acknowledgement is lost. The commit throws, although everything was written.</summary>
    ThrowAfter = 2,

    /// <summary>The commit arrives twice. It returns the first result.</summary>
    Duplicate = 3,

    /// <summary>The commit arrives after <see cref="FaultyDatabase.Delay"/>.</summary>
    Delay = 4,

    /// <summary>Nothing is written, because another transaction holds the rows. The database reports this.</summary>
    Busy = 5,
}

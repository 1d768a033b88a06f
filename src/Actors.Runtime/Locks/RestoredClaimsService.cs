using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Locks;

/// <summary>
/// Wakes the locks whose claims have void tokens, when the hold after a restore is over. Such a lock is due only once a day, and no
/// renewal activates it. Every silo does this once for each epoch; otherwise it does not ask the store.
/// </summary>
internal sealed class RestoredClaimsService(
    StoreRecords records, StoreListings listings, IGrainFactory grains, TimeProvider time, ILogger<RestoredClaimsService> logger)
    : PeriodicService("wake the locks that sagas held before a restore", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // A recovery raises the epoch of every database, so any key shows it.
    private static readonly RecordKey AnyLock = RecordKey.Create(GrainTypes.Lock, "any");

    private long _epoch;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => RepeatAsync(WakeAsync, Period, stoppingToken, waitsFirst: true);

    private async Task WakeAsync(CancellationToken cancellationToken)
    {
        var epoch = records.EpochOf(AnyLock);
        if (epoch == _epoch || records.HoldLeft(epoch) > TimeSpan.Zero) return;

        var query = new RecordQuery { Kind = GrainTypes.Lock };
        var rows = RecordScans.ByKey(listings, query, [LockState.ClaimedStatus, LockState.QueuedStatus], after: null, cancellationToken);
        await Parallel.ForEachAsync(rows.Where(HasVoidClaim), cancellationToken, WakeLockAsync).ConfigureAwait(false);
        _epoch = epoch;
    }

    private bool HasVoidClaim(StoredRecord row)
        => records.ReadOrSkip(LockState.Type, row) is { } state
            && state.Holders.Any(lease => lease.IsClaim && lease.Token <= records.EpochOf(row.Key));

    private ValueTask WakeLockAsync(StoredRecord row, CancellationToken cancellationToken)
        => new(grains.GetRecordGrain<IRecordGrain>(GrainTypes.Lock, row.Key.Key).WakeAsync(cancellationToken));
}

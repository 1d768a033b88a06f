using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Sweeping;

/// <summary>
/// Wakes the grains of due records in its slots. A record stays due until its grain sets another due time, so a missed tick, a lost
/// call or a crash only causes a delay. Two sweepers of the same slots are harmless, because all writes of the grains are
/// compare-and-set.
/// </summary>
[Reentrant, GrainType(GrainTypes.Sweeper)]
internal sealed partial class SweeperGrain(
    IRecordStore store, IOptions<SweepOptions> options, TimeProvider time, ILogger<SweeperGrain> logger) : Grain, ISweeperGrain
{
    private readonly SweepOptions _options = options.Value;
    private bool _running;
    private long? _swept;

    public async Task SweepAsync(CancellationToken cancellationToken)
    {
        // Every silo calls every sweeper, so that no sweep is missed when a silo is lost. Superfluous calls end here.
        if (_running || (_swept is { } last && time.GetElapsedTime(last) < _options.Period / 2)) return;
        _running = true;
        var started = time.GetTimestamp();
        try
        {
            await WakeDueAsync(cancellationToken);
            SweepInstruments.Swept(time.GetElapsedTime(started));
        }
        finally
        {
            _running = false;
            _swept = time.GetTimestamp();
        }
    }

    private async Task WakeDueAsync(CancellationToken cancellationToken)
    {
        var index = (int)this.GetPrimaryKeyLong();
        using var places = new SemaphoreSlim(_options.Concurrency);

        // If a scan fails, the exception is thrown after the records of the other scans were woken.
        await Task.WhenAll(store.ScanDue(SlotRange.Split(_options.Sweepers)[index], _options.RowsMax, cancellationToken).Select(async scan =>
        {
            var due = await scan;
            SweepInstruments.Found(due.Count, due.Count == 0 ? default : time.GetUtcNow() - due.Min(record => record.DueAt));
            await Task.WhenAll(due.Select(record => WakeAsync(record.Key, places, cancellationToken)));
        }));
    }

    private async Task WakeAsync(RecordKey key, SemaphoreSlim places, CancellationToken cancellationToken)
    {
        await places.WaitAsync(cancellationToken);
        try
        {
            await GrainFactory.GetRecordGrain<IRecordGrain>(key.Kind, key.Key).WakeAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The record stays due, and the next sweep retries.
            SweepInstruments.Failed();

            // An overloaded silo refuses thousands, and says so itself.
            if (exception is not RecordFaultException { Code: ActorsErrorCode.Overloaded }) LogWakeFailed(exception, key);
        }
        finally
        {
            places.Release();
        }
    }
}

/// <summary>Wakes the grains of due records in its share of the slots.</summary>
[Alias("Actors.Sweeping.ISweeperGrain")]
internal interface ISweeperGrain : IGrainWithIntegerKey
{
    /// <summary>Sweeps once, unless the last sweep was just now.</summary>
    [Alias("Sweep")]
    Task SweepAsync(CancellationToken cancellationToken);
}

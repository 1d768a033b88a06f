using System.Diagnostics.CodeAnalysis;
using Actors.Hosting;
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
    StoreListings store,
    IGrainlessRecords grainless,
    IOptions<SweepOptions> options,
    TimeProvider time,
    SiloEnding ending,
    ILogger<SweeperGrain> logger)
    : Grain, ISweeperGrain, IDisposable
{
    private readonly SweepOptions _options = options.Value;
    private readonly CancellationToken _ending = ending.Begun;

    [SuppressMessage("Usage", "CA2213", Justification = "It has no handle to release, and wake-ups that are under way still use it.")]
    private readonly SemaphoreSlim _places = new(options.Value.Concurrency);

    // The records that are being woken, also by earlier sweeps. They are still due, and are not woken twice.
    private readonly HashSet<RecordKey> _waking = [];
    private bool _isDisposed;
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

    public void Dispose() => _isDisposed = true;

    private async Task WakeDueAsync(CancellationToken cancellationToken)
    {
        if (store.IsPaused) return;
        var index = (int)this.GetPrimaryKeyLong();

        // Records that wait to be woken are still due, so a scan would mostly find them again. One record is enough to measure the lag.
        var queued = _waking.Count - _options.Concurrency;
        var limit = queued > _options.RowsMax / 2 ? 1 : _options.RowsMax;

        // If a scan fails, the exception is thrown after the records of the other scans were woken.
        var scans = store.ScanAhead(SlotRange.Split(_options.Sweepers)[index], _options.Ahead, limit, cancellationToken);
        await Task.WhenAll(scans.Select(async scan =>
        {
            var due = await store.AskAsync(_ => scan);
            var now = time.GetUtcNow();
            var lag = due.Count == 0 ? default : now - due.Min(record => record.DueAt);
            SweepInstruments.Found(due.Count(record => record.DueAt <= now), lag);
            var wakes = Task.WhenAll(due.Where(record => _waking.Add(record.Key)).Select(WakeAsync));

            // A slow grain continues, and does not hold up the records that become due meanwhile.
            await wakes.WaitAsync(_options.Period, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }));
    }

    private async Task WakeAsync(DueRecord record)
    {
        var key = record.Key;
        await _places.WaitAsync();
        try
        {
            // The scan itself can be what has shown this silo the pause.
            if (_isDisposed || store.IsPaused) return;

            await WakeOrPostponeAsync(record);
        }
        catch (Exception) when (_ending.IsCancellationRequested)
        {
            // The record stays due for the sweeper's next activation.
        }
        catch (Exception exception)
        {
            // The record stays due, and the next sweep retries.
            SweepInstruments.Failed();

            // An overloaded silo refuses thousands, and says so itself.
            if (exception is not RecordFaultException { Code: ActorsErrorCode.Overloaded }) LogWakeFailed(exception, key);
        }
        finally
        {
            _places.Release();
            _waking.Remove(key);
        }
    }

    /// <summary>A bad record would stay due, and enough of them would fill every scan.</summary>
    private async Task WakeOrPostponeAsync(DueRecord record)
    {
        var key = record.Key;
        try
        {
            if (grainless.Includes(record)) await grainless.WakeAsync(key, _ending);
            else await GrainFactory.GetRecordGrain<IRecordGrain>(key.Kind, key.Key).WakeAsync(_ending);
        }
        catch (RecordFaultException fault) when (fault.IsPermanent)
        {
            SweepInstruments.Failed();
            await store.BadRecords.PostponeAsync(key, fault.Message, fault.Cause);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not wake the due record '{Key}'. The next sweep will retry.")]
    private partial void LogWakeFailed(Exception exception, RecordKey key);
}

/// <summary>Wakes the grains of due records in its share of the slots.</summary>
[Alias("Actors.Sweeping.ISweeperGrain")]
internal interface ISweeperGrain : IGrainWithIntegerKey
{
    /// <summary>Sweeps once, unless the last sweep was just now.</summary>
    [Alias("Sweep")]
    Task SweepAsync(CancellationToken cancellationToken);
}

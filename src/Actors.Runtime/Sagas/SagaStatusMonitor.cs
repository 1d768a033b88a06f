using Actors.Sagas.Definitions;
using Actors.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>
/// Counts the sagas that have not ended, for the metric "actors.saga.unfinished". It counts them in the store, because a stuck saga has no
/// activation. Every silo counts all sagas.
/// </summary>
internal sealed partial class SagaStatusMonitor(
    IRecordStore store, SagaRegistry registry, SagaCatalog catalog, TimeProvider time, ILogger<SagaStatusMonitor> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);
    private static readonly SagaStatus[] Unfinished = [SagaStatus.Running, SagaStatus.Waiting, SagaStatus.Compensating, SagaStatus.Stuck, SagaStatus.Paused];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var definition in registry.Names) SagaInstruments.Begin(definition);
        while (!stoppingToken.IsCancellationRequested)
        {
            await CountAsync(stoppingToken).ConfigureAwait(false);
            await Task.Delay(Period, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CountAsync(CancellationToken stopping)
    {
        try
        {
            foreach (var definition in await catalog.NamesAsync(stopping).ConfigureAwait(false))
            {
                SagaInstruments.Begin(definition);
                foreach (var status in Unfinished)
                {
                    var query = new RecordQuery { Kind = SagaKeys.Kind(definition), Status = WireNames.Of(status) };
                    SagaInstruments.Counted(definition, status, await store.CountAsync(query, stopping).ConfigureAwait(false));
                }
            }
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The silo stops.
        }
        catch (Exception exception)
        {
            // No value is better than an old one.
            SagaInstruments.Uncounted();
            LogUncounted(exception);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not count the unfinished sagas. Retrying.")]
    private partial void LogUncounted(Exception exception);
}

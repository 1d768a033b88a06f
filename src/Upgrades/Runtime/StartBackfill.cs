using Actors.Attempts;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Upgrades;

/// <summary>Indexes the <see cref="StoredStarts"/> of all sagas in the background. It runs on the scheduler of one grain.</summary>
internal sealed partial class StartBackfill(StoreListings store, ILogger logger) : IDisposable
{
    // A million sagas. The next run continues.
    private const int ReadsMax = 4_000;

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    /// <summary>Begins a run, unless one is in progress.</summary>
    internal void Continue()
    {
        if (_running.IsCompleted) _running = RunAsync(_stopping.Token);
    }

    internal Task StopAsync() => _stopping.CancelAsync();

    public void Dispose() => _stopping.Dispose();

    private async Task RunAsync(CancellationToken stopping)
    {
        Traces.Leave();
        try
        {
            await StoredStarts.CatchUpAsync(store, WorkRows.Everything, ReadsMax, stopping);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The next activation continues.
        }
        catch (Exception exception)
        {
            LogNotIndexed(exception);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "Could not index the start times of sagas that an earlier release has stored. Retrying.")]
    private partial void LogNotIndexed(Exception exception);
}

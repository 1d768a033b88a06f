using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>Calls every sweeper once per period. Every silo does this.</summary>
internal sealed partial class SweeperService(
    IGrainFactory grains, IOptions<SweepOptions> options, TimeProvider time, ILogger<SweeperService> logger) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.Value.Period, time);
        var sweeps = Enumerable.Repeat(Task.CompletedTask, options.Value.Sweepers).ToArray();
        while (await TickAsync(timer, stoppingToken).ConfigureAwait(false))
        {
            // A sweeper on a silo that hangs must not delay the others.
            for (var index = 0; index < sweeps.Length; index++)
            {
                if (sweeps[index].IsCompleted) sweeps[index] = SweepAsync(index, stoppingToken);
            }
        }

        await Task.WhenAll(sweeps).ConfigureAwait(false);
    }

    private static async Task<bool> TickAsync(PeriodicTimer timer, CancellationToken stopping)
    {
        try
        {
            return await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task SweepAsync(int index, CancellationToken stopping)
    {
        try
        {
            await grains.GetGrain<ISweeperGrain>(index).SweepAsync(stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The silo is stopping. Another silo, or the next start, continues.
        }
        catch (Exception exception)
        {
            LogSweepFailed(exception, index);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Sweep {Index} failed. Retrying in the next period.")]
    private partial void LogSweepFailed(Exception exception, int index);
}

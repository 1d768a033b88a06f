using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>Calls every sweeper once per period. Every silo does this.</summary>
internal sealed class SweeperService(
    IGrainFactory grains, IOptions<SweepOptions> options, TimeProvider time, ILogger<SweeperService> logger)
    : PeriodicService("sweep for due records", time, logger)
{
    private readonly Task[] _sweeps = [.. Enumerable.Repeat(Task.CompletedTask, options.Value.Sweepers)];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await RepeatAsync(BeginSweepsAsync, options.Value.Period, stoppingToken, waitsFirst: true).ConfigureAwait(false);
        await Task.WhenAll(_sweeps).ConfigureAwait(false);
    }

    // A sweeper on a silo that hangs must not delay the others.
    private Task BeginSweepsAsync(CancellationToken stopping)
    {
        for (var index = 0; index < _sweeps.Length; index++)
        {
            if (_sweeps[index].IsCompleted) _sweeps[index] = TryAsync(grains.GetGrain<ISweeperGrain>(index).SweepAsync, stopping);
        }

        return Task.CompletedTask;
    }
}

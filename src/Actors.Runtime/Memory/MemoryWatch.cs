using Actors.Hosting;
using Microsoft.Extensions.Hosting;

namespace Actors.Memory;

/// <summary>Checks the memory regularly, because the host's own grains fill it without asking <see cref="MemoryGuard"/>.</summary>
internal sealed class MemoryWatch(MemoryGuard memory, SheddingSettings settings) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!settings.Sheds) return;
        using var timer = new PeriodicTimer(settings.PollingPeriod);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false)) memory.CheckRoom();
    }
}

using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Memory;

/// <summary>Checks the memory regularly, because the host's own grains fill it without asking <see cref="MemoryGuard"/>.</summary>
internal sealed class MemoryWatch(MemoryGuard memory, SheddingSettings settings, ILogger<MemoryWatch> logger)
    : PeriodicService("check the memory", TimeProvider.System, logger)
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => settings.Sheds
            ? RepeatAsync(_ => Task.FromResult(memory.CheckRoom()), settings.PollingPeriod, stoppingToken, waitsFirst: true)
            : Task.CompletedTask;
}

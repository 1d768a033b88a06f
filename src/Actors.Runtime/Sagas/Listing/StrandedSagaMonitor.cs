using Actors.Hosting;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>Logs the sagas whose steps this build lacks, once for each class. They can sleep for months before anything fails.</summary>
internal sealed partial class StrandedSagaMonitor(
    IGrainFactory grains,
    SagaRegistry registry,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<StrandedSagaMonitor> logger)
    : PeriodicService("check whether this build has the steps of all sagas", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private readonly HashSet<SagaVersion> _logged = [];
    private bool _isStart = true;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WhenStartedAsync(lifetime, stoppingToken).ConfigureAwait(false);
        await RepeatAsync(CheckAsync, Period, stoppingToken).ConfigureAwait(false);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        var inventory = grains.GetGrain<ISagaInventoryGrain>("0");
        var reading = _isStart ? inventory.ReadAtStartAsync(registry.Classes, stopping) : inventory.ReadAsync(stopping);
        var found = await reading.ConfigureAwait(false);

        // A new silo warns while the old ones still run. An old silo says nothing about the sagas of the next build.
        var candidates = found.Stranded.Concat(_isStart ? found.Needed : []);
        foreach (var sagas in candidates.Where(sagas => !registry.Classes.Contains(sagas.Class)))
        {
            if (!_logged.Add(sagas.Class)) continue;

            var stranded = found.Describe(sagas, registry);
            var count = stranded.HasMore ? $"at least {stranded.Count}" : $"{stranded.Count}";
            LogStranded(Logger, stranded.Version, stranded.Definition, count, stranded.Id, stranded.Remedy);
        }

        _isStart = false;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Unfinished sagas whose steps this build lacks, of version {Version} of '{Definition}': {Count}. "
            + "One is '{Id}'. {Remedy}")]
    private static partial void LogStranded(ILogger logger, int version, string definition, string count, string id, string remedy);
}

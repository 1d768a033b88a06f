using Actors.Attempts;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Logging;

namespace Actors.Overview;

/// <summary>
/// Gets the number of sagas and jobs that have not ended, for the metric "actors.saga.unfinished". Every silo reports all of them,
/// and <see cref="SagaCensusGrain"/> counts them once for all silos.
/// </summary>
internal sealed class SagaStatusMonitor(
    IGrainFactory grains, SagaRegistry registry, SagaCatalog catalog, JobClasses jobs, TimeProvider time, ILogger<SagaStatusMonitor> logger)
    : PeriodicService("count the unfinished sagas", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private readonly HashSet<string> _known = [];

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var definition in registry.Names.Concat(jobs.Names)) SagaInstruments.Begin(definition);
        return RepeatAsync(CountAsync, Period, stoppingToken);
    }

    protected override void OnFailed(Exception exception)
    {
        // No value is better than an old one.
        SagaInstruments.Uncounted();
        base.OnFailed(exception);
    }

    private async Task CountAsync(CancellationToken stopping)
    {
        string[] definitions = [.. await catalog.NamesAsync(stopping).ConfigureAwait(false), .. jobs.Names];
        if (definitions.Length == 0 && _known.Count == 0) return;
        foreach (var definition in definitions) SagaInstruments.Begin(definition);
        var counts = await grains.GetGrain<ISagaCensusGrain>("0").CountAsync(stopping).ConfigureAwait(false);
        var found = counts.ToLookup(count => (count.Kind, WorkStatuses.Share(count.Status)), count => count.Sagas);

        // The counts of a deleted definition must fall to 0. It can also have a saga that started during the deletion.
        _known.UnionWith(definitions.Concat(counts.Select(count => count.Kind[SagaKeys.KindPrefix.Length..])));
        foreach (var definition in _known)
        {
            var isJob = jobs.Names.Contains(definition);
            foreach (var status in SagaSearch.Unfinished)
            {
                var count = found[(SagaKeys.Kind(definition), WireNames.Of(status))].Sum();
                SagaInstruments.Counted(definition, status, count, isJob);
            }
        }
    }
}

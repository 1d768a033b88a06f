using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Overview;

/// <summary>Counts the sagas and jobs that have not ended, once for all silos.</summary>
[Alias("Actors.Overview.ISagaCensusGrain")]
internal interface ISagaCensusGrain : IGrainWithStringKey
{
    /// <summary>Returns the <see cref="BacklogCounts"/> of at most 10 seconds ago. Those of zero are left out.</summary>
    [Alias("Count")]
    Task<ImmutableArray<UnfinishedSagas>> CountAsync(CancellationToken cancellationToken);
}

/// <summary>The number of sagas of one kind and status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.UnfinishedSagas")]
internal sealed record UnfinishedSagas([property: Id(0)] string Kind, [property: Id(1)] string Status, [property: Id(2)] long Sagas);

/// <summary>
/// It counts in the store, because a stuck saga has no activation. All silos call it regularly, so it also drives the
/// <see cref="StartBackfill"/>. A second activation would only do both twice.
/// </summary>
[Reentrant, GrainType("saga-census")]
internal sealed class SagaCensusGrain(StoreListings store, TimeProvider time, ILogger<SagaCensusGrain> logger)
    : Grain, ISagaCensusGrain, IDisposable
{
    private readonly StartBackfill _starts = new(store, logger);
    private readonly BacklogCounts _backlog = new(store, time);

    private SharedReading<IReadOnlyList<StatusCount>> Counts
        => field ??= new(() => _backlog.CountAsync(WorkStatuses.Unfinished), _ => TimeSpan.FromSeconds(10), time);

    public async Task<ImmutableArray<UnfinishedSagas>> CountAsync(CancellationToken cancellationToken)
    {
        var counts = await Counts.GetAsync(cancellationToken);
        _starts.Continue();
        return [.. counts.Select(count => new UnfinishedSagas(count.Kind, count.Status, count.Count))];
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _starts.StopAsync();

    public void Dispose() => _starts.Dispose();
}

using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;
using Actors.Telemetry;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Counts the sagas that have not ended, once for all silos.</summary>
[Alias("Actors.Sagas.ISagaCensusGrain")]
internal interface ISagaCensusGrain : IGrainWithStringKey
{
    /// <summary>Returns the <see cref="BacklogCounts"/> of at most 10 seconds ago. Those of zero are left out.</summary>
    [Alias("Count")]
    Task<ImmutableArray<UnfinishedSagas>> CountAsync(CancellationToken cancellationToken);
}

/// <summary>The number of sagas of one kind and status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.UnfinishedSagas")]
internal sealed record UnfinishedSagas([property: Id(0)] string Kind, [property: Id(1)] string Status, [property: Id(2)] long Sagas);

/// <summary>
/// It counts in the store, because a stuck saga has no activation. All silos call it regularly, so it also indexes the starts that earlier
/// builds have left out. A second activation would only do both twice.
/// </summary>
[Reentrant, GrainType("saga-census")]
internal sealed partial class SagaCensusGrain(StoreListings store, TimeProvider time, ILogger<SagaCensusGrain> logger)
    : Grain, ISagaCensusGrain, IDisposable
{
    // A million sagas. The next call continues.
    private const int IndexingReadsMax = 4_000;

    private readonly CancellationTokenSource _deactivating = new();
    private readonly SharedReading<IReadOnlyList<StatusCount>> _counts = new(
        new BacklogCounts(store, time).CountUnfinishedAsync, _ => TimeSpan.FromSeconds(10), time);
    private Task _indexing = Task.CompletedTask;

    public async Task<ImmutableArray<UnfinishedSagas>> CountAsync(CancellationToken cancellationToken)
    {
        var counts = await _counts.GetAsync(cancellationToken);
        if (_indexing.IsCompleted) _indexing = IndexAsync(_deactivating.Token);
        return [.. counts.Select(count => new UnfinishedSagas(count.Kind, count.Status, count.Count))];
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _deactivating.CancelAsync();

    public void Dispose() => _deactivating.Dispose();

    private async Task IndexAsync(CancellationToken deactivating)
    {
        Traces.Leave();
        try
        {
            await StoredStarts.CatchUpAsync(store, SagaSearch.Everything, IndexingReadsMax, deactivating);
        }
        catch (Exception) when (deactivating.IsCancellationRequested)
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

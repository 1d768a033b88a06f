using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Finds out which classes the unfinished sagas need, once for all silos.</summary>
[Alias("Actors.Sagas.ISagaInventoryGrain")]
internal interface ISagaInventoryGrain : IGrainWithStringKey
{
    /// <summary>Returns the latest counts, and begins to count again if that is due.</summary>
    [Alias("Read")]
    Task<NeededClasses> ReadAsync(CancellationToken cancellationToken);

    /// <summary>The same for a silo that has just started. If it brings another build, the sagas are counted again.</summary>
    [Alias("ReadAtStart")]
    Task<NeededClasses> ReadAtStartAsync(ImmutableArray<SagaVersion> classes, CancellationToken cancellationToken);
}

/// <summary>The classes that the unfinished sagas need.</summary>
/// <param name="Needed">The sagas of each class.</param>
/// <param name="IsComplete">Whether all sagas were read.</param>
/// <param name="Stranded">Those whose class no silo has. Empty while a silo does not tell its classes, because it may have any.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.NeededClasses")]
internal sealed record NeededClasses(
    [property: Id(0)] ImmutableArray<SagasOfClass> Needed,
    [property: Id(1)] bool IsComplete,
    [property: Id(2)] ImmutableArray<SagasOfClass> Stranded)
{
    internal StrandedSagas Describe(SagasOfClass sagas, SagaRegistry registry)
    {
        var code = registry.ExplainMissing(sagas.Class).Code;
        return new StrandedSagas
        {
            Definition = sagas.Class.Definition,
            Version = sagas.Class.Number,
            Code = code,
            Remedy = code switch
            {
                SagaErrorCodes.DefinitionChanged
                    => "The steps have changed under the same version. Deploy the earlier ones too, in a class with Superseded = true.",
                _ => "Deploy a build that has this version, and keep it until its sagas have ended.",
            },
            Count = sagas.Count,
            HasMore = !IsComplete,
            Id = sagas.Id,
        };
    }
}

/// <summary>
/// Only a deployment strands sagas. So it counts at once when the silos' classes change, and otherwise seldom. A second activation would
/// only count twice.
/// </summary>
[Reentrant, GrainType("saga-inventory")]
internal sealed partial class SagaInventoryGrain(
    StoreListings store, SagaCatalog catalog, SagaBuilds builds, TimeProvider time, ILogger<SagaInventoryGrain> logger)
    : Grain, ISagaInventoryGrain, IDisposable
{
    private static readonly TimeSpan SampleWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RestMin = TimeSpan.FromSeconds(30);

    // A million sagas are read once a day. While some are stranded, the count follows what operators do about them.
    private static readonly TimeSpan RestPerRow = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RestPerRowIfStranded = TimeSpan.FromMilliseconds(1);

    private readonly BacklogCounts _backlog = new(store, time);

    private CancellationTokenSource _obsolete = new();
    private HashSet<SagaVersion> _classes = [];
    private SagaInventory? _current;
    private SagaInventory? _previous;
    private Task _counting = Task.CompletedTask;
    private long _endedAt;

    public async Task<NeededClasses> ReadAsync(CancellationToken cancellationToken)
    {
        var deployed = await builds.AllAsync(cancellationToken);
        if (deployed is not null && !deployed.SetEquals(_classes)) Forget(deployed);
        if (_current is null || IsDue(_current)) Begin();

        var (current, previous) = (_current!, _previous);
        await current.Sampled.WaitAsync(SampleWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var needed = current.IsComplete || previous is null ? current.Found : Largest(previous, current);
        var stranded = deployed is null ? [] : needed.RemoveAll(sagas => deployed.Contains(sagas.Class));
        return new NeededClasses(needed, current.IsComplete || previous is not null, stranded);
    }

    public Task<NeededClasses> ReadAtStartAsync(ImmutableArray<SagaVersion> classes, CancellationToken cancellationToken)
    {
        if (!_classes.SetEquals(classes)) Forget(_classes);
        return ReadAsync(cancellationToken);
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _obsolete.CancelAsync();

    public void Dispose() => _obsolete.Dispose();

    /// <summary>Until a count has finished, the one before it still holds.</summary>
    private static ImmutableArray<SagasOfClass> Largest(SagaInventory previous, SagaInventory current)
        => [.. previous.Found.Concat(current.Found).GroupBy(sagas => sagas.Class).Select(both => both.MaxBy(sagas => sagas.Count)!)];

    /// <summary>An old count would report the sagas of a removed class that have ended since.</summary>
    private void Forget(HashSet<SagaVersion> classes)
    {
        _obsolete.Cancel();
        _obsolete.Dispose();
        _obsolete = new CancellationTokenSource();
        (_classes, _current, _previous) = (classes, null, null);
    }

    private bool IsDue(SagaInventory last)
    {
        if (!_counting.IsCompleted) return false;

        var isHealthy = last.IsComplete && last.Found.All(sagas => _classes.Contains(sagas.Class));
        var rest = RestMin + ((isHealthy ? RestPerRow : RestPerRowIfStranded) * last.Rows);
        return time.GetElapsedTime(_endedAt) >= rest;
    }

    private void Begin()
    {
        if (_current is { IsComplete: true }) _previous = _current;
        _current = new SagaInventory(store, catalog, _backlog, time);
        _counting = CountAsync(_current, _obsolete.Token);
    }

    private async Task CountAsync(SagaInventory inventory, CancellationToken obsolete)
    {
        Traces.Leave();
        try
        {
            await inventory.CountAsync(_classes, obsolete);
        }
        catch (Exception exception)
        {
            if (!obsolete.IsCancellationRequested) LogNotCounted(exception);
        }

        _endedAt = time.GetTimestamp();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not check whether the silos have the steps of all sagas. Retrying.")]
    private partial void LogNotCounted(Exception exception);
}

using System.Diagnostics.CodeAnalysis;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Metadata;
using Orleans.Runtime.Placement;

namespace Actors.Placement;

/// <summary>
/// Activates a grain on the silo that received the first call for it. A client keeps using that gateway, so its calls need not be
/// forwarded to another silo. A silo with more than its share of the grains places new ones by the hash of their names.
/// With <see cref="RecordStoreOptions.PlaceByDatabase"/>, <see cref="DatabasePlacement"/> decides first.
/// </summary>
internal sealed class NearPlacement : PlacementStrategy;

internal sealed class NearPlacementDirector(GrainShare share, IOptions<RecordStoreOptions> options, IServiceProvider services)
    : IPlacementDirector
{
    private static readonly HashBasedPlacement ByHash = new();

    private readonly IPlacementDirector _byHash = services.GetRequiredKeyedService<IPlacementDirector>(typeof(HashBasedPlacement));
    private volatile DatabasePlacement? _byDatabase;

    private SiloDrain Drain => field ??= services.GetRequiredService<SiloDrain>();

    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var silos = context.GetCompatibleSilos(target);
        var hinted = IPlacementDirector.GetPlacementHint(target.RequestContextData, silos) is not null;
        if (!hinted && FindSuccessor(silos) is { } successor) return Task.FromResult(successor);
        if (!hinted && ChooseByDatabase(target.GrainIdentity, silos) is { } silo) return Task.FromResult(silo);
        return !hinted && !share.IsOver && context.LocalSiloStatus == SiloStatus.Active && silos.Contains(context.LocalSilo)
            ? Task.FromResult(context.LocalSilo)
            : _byHash.OnAddActivation(ByHash, target, context);
    }

    /// <summary>A stopping silo can remain a gateway for minutes, and would hand over each saga that it starts.</summary>
    private SiloAddress? FindSuccessor(SiloAddress[] silos)
    {
        if (!Drain.Shutdown.HasBegun) return null;
        return Drain.FindSuccessor() is { } successor && silos.Contains(successor) ? successor : null;
    }

    private SiloAddress? ChooseByDatabase(GrainId grain, SiloAddress[] silos)
    {
        if (!options.Value.PlaceByDatabase) return null;
        var map = services.GetRequiredService<RecordStore>().Map;
        var placement = _byDatabase;
        if (placement?.Map != map) _byDatabase = placement = new DatabasePlacement(map);
        var (kind, key) = GrainIds.RecordOf(grain);
        try
        {
            return placement.Choose(RecordKey.Create(kind, key), silos);
        }
        catch (ArgumentException)
        {
            // The activation reports the invalid key to the caller, as it does without this setting.
            return null;
        }
    }
}

/// <summary>
/// Applies <see cref="NearPlacement"/> to all grains that own a record. Each silo decides this for itself. An attribute would be shared
/// with the whole cluster, and silos of an older version, which do not know the strategy, could not place these grains.
/// </summary>
internal sealed class NearPlacementResolver(GrainClassMap classes) : IPlacementStrategyResolver
{
    private static readonly NearPlacement Near = new();

    public bool TryResolvePlacementStrategy(GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out PlacementStrategy? strategy)
    {
        strategy = classes.TryGetGrainClass(grainType, out var type) && typeof(IRecordGrain).IsAssignableFrom(type) ? Near : null;
        return strategy is not null;
    }
}

using System.Collections.Immutable;
using Actors.Records;
using Orleans.Concurrency;

namespace Actors.Subscriptions;

/// <summary>Reads from the feed how far subscriptions are behind, once for all silos.</summary>
[Alias("Actors.Subscriptions.ISubscriptionLagGrain")]
internal interface ISubscriptionLagGrain : IGrainWithStringKey
{
    /// <summary>Returns readings that are at most 10 seconds old.</summary>
    [Alias("Read")]
    Task<ImmutableArray<LagReading>> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>The <see cref="UnreadEvents"/> of a subscription at one time.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.LagReading")]
internal sealed record LagReading(
    [property: Id(0)] string Name,
    [property: Id(1)] long Epoch,
    [property: Id(2)] long Events,
    [property: Id(3)] DateTimeOffset? Oldest,
    [property: Id(4)] DateTimeOffset At);

/// <summary>A second activation would only read twice.</summary>
[Reentrant, GrainType("subscription-lag")]
internal sealed class SubscriptionLagGrain(SubscriptionMonitor monitor, TimeProvider time) : Grain, ISubscriptionLagGrain
{
    private readonly SharedReading<ImmutableArray<LagReading>> _readings = new(
        () => monitor.ReadFeedAsync(CancellationToken.None), _ => TimeSpan.FromSeconds(10), time);

    public Task<ImmutableArray<LagReading>> ReadAsync(CancellationToken cancellationToken) => _readings.GetAsync(cancellationToken);
}

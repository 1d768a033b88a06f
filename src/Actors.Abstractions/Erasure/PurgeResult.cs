using System.Collections.Immutable;

namespace Actors.Erasure;

/// <summary>What a purge has done.</summary>
/// <param name="Purged">
/// The number of records, such as sagas. An entity that did not exist is not counted, but its events and receipts are purged.
/// </param>
/// <param name="Unfinished">
/// The number of sagas that match the filter, but were left as they are because they have not ended. After <c>StopAndPurgeAsync</c>, the
/// number of all records that still have the tag.
/// </param>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.PurgeResult")]
public sealed record PurgeResult([property: Id(0)] long Purged, [property: Id(1)] long Unfinished)
{
    [Id(2)]
    private readonly ImmutableArray<string> _notReached;

    /// <summary>
    /// After <c>StopAndPurgeAsync</c>, where data of the tenant can remain although <see cref="Unfinished"/> is 0. "entity/customer" is an
    /// entity type with entities that have no tenant's tag, among its first 1,000. "outbox/Shop.ShopDb" is an outbox with failed messages
    /// of any tenant.
    /// </summary>
    public ImmutableArray<string> NotReached
    {
        get => _notReached.IsDefault ? [] : _notReached;
        init => _notReached = value;
    }

    /// <summary>Compares the two numbers. <see cref="NotReached"/> depends on the data of other tenants too.</summary>
    public bool Equals(PurgeResult? other) => other is not null && Purged == other.Purged && Unfinished == other.Unfinished;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Purged, Unfinished);
}

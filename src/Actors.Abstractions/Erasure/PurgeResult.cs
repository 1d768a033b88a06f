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
public sealed record PurgeResult([property: Id(0)] long Purged, [property: Id(1)] long Unfinished);

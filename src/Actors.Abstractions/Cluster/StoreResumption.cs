using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Cluster;

/// <summary>The answer to a request to resume the store. Only a dry run on a paused store lists what is due.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.StoreResumption")]
internal sealed record StoreResumption([property: Id(0)] bool WasPaused, [property: Id(1)] ImmutableArray<DueWork> Due);

/// <summary>The records of one kind and status that act when the store is resumed.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.DueWork")]
internal sealed record DueWork(
    [property: Id(0)] string Kind,
    [property: Id(1)] string Status,
    [property: Id(2)] long Count,
    [property: Id(3)] ImmutableArray<DueItem> First)
{
    // The due times of these kinds only remove what has ended.
    private static readonly string[] QuietKinds =
        [GrainTypes.Lock, GrainTypes.Role, GrainTypes.PartitionGroup, GrainTypes.Session, GrainTypes.Stream];

    /// <summary>Whether a due record of this kind acts when the pause ends.</summary>
    internal static bool Acts(string kind) => !QuietKinds.Contains(kind.Split('/')[0]);
}

/// <summary>A record that has been due since a time.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.DueItem")]
internal sealed record DueItem([property: Id(0)] string Key, [property: Id(1)] DateTimeOffset DueAt);

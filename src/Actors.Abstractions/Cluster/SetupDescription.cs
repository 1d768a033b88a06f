using System.Collections.Immutable;

namespace Actors.Cluster;

/// <summary>The choices that matter in production. It has no key and no address of a database.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.SetupDescription")]
internal sealed record SetupDescription(
    [property: Id(0)] string Storage,
    [property: Id(1)] bool HasMembershipTable,
    [property: Id(2)] ImmutableArray<SiloSetupDescription> Silos,
    [property: Id(3)] bool LacksVolume = false,
    [property: Id(4)] bool StandsBy = false);

/// <summary>An active silo. Its settings are null until its metadata has arrived.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.SiloSetupDescription")]
internal sealed record SiloSetupDescription(
    [property: Id(0)] string Address,
    [property: Id(1)] string? Host,
    [property: Id(3)] bool? HasExpectedId,
    [property: Id(4)] bool? HasSecretKeys);

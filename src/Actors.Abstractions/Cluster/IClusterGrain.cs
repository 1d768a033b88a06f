using System.Collections.Immutable;

namespace Actors.Cluster;

/// <summary>Describes the cluster. A successful call also proves that a silo runs and that its storage responds.</summary>
[Alias("Actors.Cluster.IClusterGrain")]
internal interface IClusterGrain : IGrainWithStringKey
{
    /// <summary>Returns the cluster as the called silo sees it, after checking that its storage responds.</summary>
    [Alias("Describe")]
    Task<ClusterDescription> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>The cluster as one silo sees it.</summary>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="Silos">The silos that are not dead.</param>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.ClusterDescription")]
public sealed record ClusterDescription(
    [property: Id(0)] string ClusterId,
    [property: Id(1)] ImmutableArray<SiloDescription> Silos)
{
    [Id(2)]
    private readonly ImmutableArray<LostSilo> _lostSilos;

    /// <summary>The silos that were lost in the last 24 hours, the latest first. At most 10.</summary>
    public ImmutableArray<LostSilo> LostSilos
    {
        get => _lostSilos.IsDefault ? [] : _lostSilos;
        init => _lostSilos = value;
    }
}

/// <summary>A silo that did not shut down: it crashed, was killed or stopped responding, and another one declared it dead.</summary>
/// <param name="Address">The silo's address and generation.</param>
/// <param name="Host">The name of its machine or container.</param>
/// <param name="LostAt">When it was declared dead.</param>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.LostSilo")]
public sealed record LostSilo([property: Id(0)] string Address, [property: Id(1)] string? Host, [property: Id(2)] DateTimeOffset LostAt);

/// <summary>A silo.</summary>
/// <param name="Address">The silo's address and generation.</param>
/// <param name="Status">The status in the membership table, such as "active", "joining" or "shuttingDown".</param>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.SiloDescription")]
public sealed record SiloDescription([property: Id(0)] string Address, [property: Id(1)] string Status)
{
    /// <summary>The name of the silo's machine or container; null for a moment after it has joined.</summary>
    [Id(2)]
    public string? Host { get; init; }

    /// <summary>The version of the program that the silo runs; null if it has none, or for a moment after it has joined.</summary>
    [Id(3)]
    public string? Version { get; init; }

    /// <summary>When the silo was started, by its own clock; null for a moment after it has joined.</summary>
    [Id(4)]
    public DateTimeOffset? StartedAt { get; init; }
}

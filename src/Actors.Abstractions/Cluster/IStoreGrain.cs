using System.Collections.Immutable;

namespace Actors.Cluster;

/// <summary>Describes the store. Silos of release 0.2.0 do not have this grain.</summary>
[Alias("Actors.Cluster.IStoreGrain")]
internal interface IStoreGrain : IGrainWithStringKey
{
    /// <summary>Asks every database. One that is down is reported, and does not fail the call.</summary>
    [Alias("Describe")]
    Task<StoreDescription> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>The store as one silo sees it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.StoreDescription")]
internal sealed record StoreDescription
{
    [Id(0)]
    public required ImmutableArray<DatabaseDescription> Databases { get; init; }

    /// <summary>0 until the first recovery. All tokens, terms and versions since then are above it.</summary>
    [Id(1)]
    public long Epoch { get; init; }

    [Id(2)]
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>For about how much longer nothing is granted.</summary>
    [Id(3)]
    public TimeSpan HoldLeft { get; init; }

    [Id(4)]
    public DateTimeOffset? BackupAt { get; init; }

    /// <summary>The age of the last backup, by the clock of the database.</summary>
    [Id(5)]
    public TimeSpan? BackupAge { get; init; }
}

/// <summary>A database. <paramref name="Fault"/> says why it cannot be used now, and is null if it can.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.DatabaseDescription")]
internal sealed record DatabaseDescription([property: Id(0)] string Id, [property: Id(1)] string Slots, [property: Id(2)] string? Fault);

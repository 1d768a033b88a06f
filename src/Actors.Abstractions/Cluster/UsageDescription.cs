namespace Actors.Cluster;

/// <summary>How large a database is, and what may soon keep it from working.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.UsageDescription")]
internal sealed record UsageDescription(
    [property: Id(0)] SizeDescription Records,
    [property: Id(1)] SizeDescription Receipts,
    [property: Id(2)] SizeDescription Events,
    [property: Id(3)] string? WriteFault,
    [property: Id(4)] long? FreeBytes,
    [property: Id(5)] TimeSpan? OldestTransaction,
    [property: Id(6)] bool? LacksStandby);

/// <summary>An estimate of a table with its indexes.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.SizeDescription")]
internal sealed record SizeDescription([property: Id(0)] long Rows, [property: Id(1)] long Bytes);

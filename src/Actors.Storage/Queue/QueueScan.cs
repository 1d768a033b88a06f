using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>Selects the first records of a kind that are ready, in the order of their times and then of their keys.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Limit">The most records that are returned.</param>
internal sealed record QueueScan(string Kind, int Limit)
{
    /// <summary>Only records strictly after this position. Null: from the front.</summary>
    public QueuePosition? After { get; init; }

    /// <summary>Only the records of this lane. Null: all records, except those of <see cref="SkippedLanes"/>.</summary>
    public string? Lane { get; init; }

    /// <summary>The lanes to leave out, unless <see cref="Lane"/> is set. A record without a lane is never left out.</summary>
    public ImmutableArray<string> SkippedLanes { get; init; } = [];

    /// <summary>The position that the scan begins after, as the database stores it.</summary>
    internal QueuePosition Start
        => After is { } after ? after with { ReadyAt = QueuePlace.Truncate(after.ReadyAt) } : new(DateTimeOffset.MinValue, "");
}

/// <summary>A position in the order of a queue. The key "" comes before all keys.</summary>
internal readonly record struct QueuePosition(DateTimeOffset ReadyAt, string Key);

/// <summary>A record that a scan has found. Its key is without the kind.</summary>
internal sealed record QueuedRecord(string Key, DateTimeOffset ReadyAt, string? Lane);

/// <summary>The result of scans.</summary>
/// <param name="Found">The records of each scan, in the order of the scans.</param>
/// <param name="Now">The database's clock during the scans.</param>
internal sealed record QueueAnswer(IReadOnlyList<IReadOnlyList<QueuedRecord>> Found, DateTimeOffset Now);

namespace Actors.Overview;

/// <summary>The overview, and what only the findings need.</summary>
internal sealed record OverviewReading(
    ClusterOverview Overview, IReadOnlyList<PausedSagas> PausedSagas, IReadOnlyList<PausedSubscription> PausedSubscriptions);

/// <summary>The sagas of one definition that an operator has paused, and the id of one of them.</summary>
internal sealed record PausedSagas(string Definition, string Id, long Count);

/// <summary>A subscription that an operator has paused.</summary>
internal sealed record PausedSubscription(string Name, string? Reason, bool HasUndelivered);

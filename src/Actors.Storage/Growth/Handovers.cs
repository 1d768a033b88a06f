namespace Actors.Storage;

/// <summary>Keeps each key's events in order across its moves. See "Readers" in README.md.</summary>
internal static class Handovers
{
    /// <summary>Returns the position that a reader must not pass in a database yet, or null if there is none.</summary>
    internal static FeedPosition? BarrierOf(DatabaseLayout? layout, FeedCursor cursor)
    {
        if (layout is null) return null;
        return layout.Handovers.Where(handover => !handover.IsReachedBy(cursor)).Min(handover => (FeedPosition?)handover.TargetLast);
    }

    /// <summary>Moves a new cursor past the earlier events of all keys whose later events it has passed.</summary>
    internal static FeedCursor Raise(FeedCursor cursor, IReadOnlyDictionary<string, DatabaseLayout> layouts)
    {
        while (FindSkipped() is { } skipped) cursor = cursor.With(skipped.Source, skipped.SourceLast);
        return cursor;

        Handover? FindSkipped() => layouts
            .SelectMany(target => target.Value.Handovers.Where(one => cursor.Positions.GetValueOrDefault(target.Key) > one.TargetLast))
            .FirstOrDefault(handover => !handover.IsReachedBy(cursor));
    }
}

/// <summary>A move in the feeds of its two databases. The target stores it.</summary>
/// <param name="Source">The id of the source.</param>
/// <param name="SourceLast">No earlier event of the moved keys is after this position.</param>
/// <param name="TargetLast">All later events of the moved keys are after this position.</param>
internal sealed record Handover(string Source, FeedPosition SourceLast, FeedPosition TargetLast)
{
    internal bool IsReachedBy(FeedCursor cursor) => cursor.Positions.GetValueOrDefault(Source) >= SourceLast;
}

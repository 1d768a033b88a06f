namespace Actors.Storage;

/// <summary>Takes the matches of several databases in one order, newest first.</summary>
/// <param name="matches">The matches, by the id of their database.</param>
/// <param name="handoversOf">Returns the handovers that a database stores.</param>
internal sealed class HistoryMerge(IReadOnlyDictionary<string, EventMatches> matches, Func<string, IEnumerable<Handover>> handoversOf)
{
    private readonly Dictionary<string, int> _taken = matches.Keys.ToDictionary(database => database, _ => 0);

    /// <summary>The newest position in each database that may still have a match. Null if there is none.</summary>
    internal FeedCursor? Rest
    {
        get
        {
            var rest = FeedCursor.Start;
            foreach (var (database, found) in matches)
            {
                if (Peek(database) is { } next) rest = rest.With(database, next.Position);
                else if (!found.IsComplete) rest = rest.With(database, found.Range.After);
            }

            return rest.Positions.IsEmpty ? null : rest;
        }
    }

    /// <summary>Returns null if no match is left, or if a database may have a newer one that was not found yet.</summary>
    internal (string Database, EventPlace Place)? TakeNext()
    {
        List<(string Database, EventPlace Place)> heads = [];
        foreach (var (database, found) in matches)
        {
            if (Peek(database) is { } place) heads.Add((database, place));
            else if (!found.IsComplete) return null;
        }

        if (heads.Count == 0) return null;

        // The clocks of two databases can differ, so times alone could put the events of a moved key out of order.
        var newest = heads.OrderBy(head => heads.Exists(other => Follows(other, head))).ThenByDescending(head => head.Place.At).First();
        _taken[newest.Database]++;
        return newest;
    }

    private bool Follows((string Database, EventPlace Place) later, (string Database, EventPlace Place) earlier)
        => handoversOf(later.Database).Any(handover => handover.Source == earlier.Database
            && earlier.Place.Position <= handover.SourceLast
            && later.Place.Position > handover.TargetLast);

    private EventPlace? Peek(string database)
    {
        var places = matches[database].Places;
        return _taken[database] < places.Length ? places[_taken[database]] : null;
    }
}

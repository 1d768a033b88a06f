namespace Actors.RateLimits;

/// <summary>A token bucket as the generic cell rate algorithm: its whole state is the time at which it is full again.</summary>
internal static class RateLimitMachine
{
    /// <summary>Returns the reply and the new state. Times are nanoseconds. A key without a bucket has the state 0.</summary>
    internal static (PermitReply Reply, long FullAt) Take(long fullAt, PermitRequest request, long now)
    {
        var untilFull = Math.Max(0, fullAt - now);
        var available = (request.Limit * request.Interval) - untilFull;
        var needed = Math.Max(1, request.Permits) * request.Interval;
        if (available < needed)
        {
            return (new PermitReply(PermitOutcome.Refused, (int)(available / request.Interval), needed - available), fullAt);
        }

        var cost = request.Permits * request.Interval;
        return (new PermitReply(PermitOutcome.Allowed, (int)((available - cost) / request.Interval)), now + untilFull + cost);
    }
}

namespace Actors.Commands;

/// <summary>
/// Says for how long Actors can repeat the job, step or delivery that is running. A request id that its code chooses must be recognized for
/// that long. It is in the request context, so it also reaches the grains that the code calls.
/// </summary>
internal static class RepeatedWork
{
    private const string RequestKey = "actors-repeated-for";

    /// <summary>Null outside of such work.</summary>
    internal static TimeSpan? Span => RequestContext.Get(RequestKey) as TimeSpan?;

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static void Enter(TimeSpan span) => RequestContext.Set(RequestKey, span);
}

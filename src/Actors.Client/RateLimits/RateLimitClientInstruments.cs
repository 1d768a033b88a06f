using System.Diagnostics.Metrics;

namespace Actors.RateLimits;

/// <summary>The metrics of the process that asks, which also sees what the cluster did not decide. Meter "Actors.RateLimits".</summary>
internal static class RateLimitClientInstruments
{
    private static readonly Meter Meter = new("Actors.RateLimits");
    private static readonly Counter<long> Decisions = Meter.CreateCounter<long>(
        "actors.ratelimit.decisions", "{decision}", "Requests for permits of rate limits, by outcome.");

    /// <summary>Starts the series at 0, so that a rate includes the first increment.</summary>
    internal static void Begin()
    {
        foreach (var outcome in (string[])["allowed", "refused", "unavailable", "overloaded"]) Add(0, outcome);
    }

    internal static void Decided(RateLimitDecision decision) => Add(1, decision switch
    {
        { Failure.Code: ActorsErrorCode.Overloaded } => "overloaded",
        { Failure: not null } => "unavailable",
        { IsAllowed: true } => "allowed",
        _ => "refused",
    });

    private static void Add(int count, string outcome) => Decisions.Add(count, new KeyValuePair<string, object?>("outcome", outcome));
}

using System.ComponentModel;
using System.Diagnostics.Metrics;

namespace Actors.Leaders;

/// <summary>Metrics of roles. The meter is "Actors.Leaders".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class LeaderInstruments
{
    public const string MeterName = "Actors.Leaders";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Elections = Meter.CreateCounter<long>("actors.leader.elections", "{term}", "Terms that began.");
    private static readonly Counter<long> Resignations = Meter.CreateCounter<long>(
        "actors.leader.resignations", "{term}", "Terms that ended because the leader resigned.");
    private static readonly Counter<long> Expiries = Meter.CreateCounter<long>(
        "actors.leader.expiries", "{term}", "Terms that ended because the leader's lease expired.");
    private static readonly Counter<long> Breaks = Meter.CreateCounter<long>(
        "actors.leader.breaks", "{term}", "Terms that an operator ended.");
    private static readonly Counter<long> Yields = Meter.CreateCounter<long>(
        "actors.leader.yields", "{term}", "Requests to leaders to yield.");
    private static readonly Counter<long> Heartbeats = Meter.CreateCounter<long>(
        "actors.leader.heartbeats", "{heartbeat}", "Campaigns and heartbeats that were answered.");

    /// <summary>Starts the counters at 0, so that the first increment is visible.</summary>
    internal static void Begin()
    {
        foreach (var counter in new[] { Elections, Resignations, Expiries, Breaks, Yields }) counter.Add(0);
    }

    internal static void Answered(LeaderReply reply) => Heartbeats.Add(1, new KeyValuePair<string, object?>("answer", reply switch
    {
        LeaderReply.Leading => "leading",
        LeaderReply.Following => "following",
        _ => "refused",
    }));

    internal static void Happened(string type)
    {
        var counter = type switch
        {
            LeaderEvents.Elected => Elections,
            LeaderEvents.Resigned => Resignations,
            LeaderEvents.Expired => Expiries,
            LeaderEvents.Broken => Breaks,
            LeaderEvents.YieldRequested or LeaderEvents.HandOverRequested => Yields,
            _ => throw new ArgumentOutOfRangeException(nameof(type), type, "Unknown event."),
        };
        counter.Add(1);
    }
}

using System.Diagnostics.Metrics;

namespace Actors.Leaders;

/// <summary>Metrics of leader services. The meter is "Actors.Leaders.Services".</summary>
internal static class LeaderServiceInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Leaders.Services";

    internal const string Completed = "completed";
    internal const string Stopped = "stopped";
    internal const string Failed = "failed";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Terms = Meter.CreateCounter<long>(
        "actors.leader.service.terms", "{term}", "Terms in which a leader service ran, by how it ended.");
    private static readonly Counter<long> Overruns = Meter.CreateCounter<long>(
        "actors.leader.service.overruns", "{term}", "Terms that were lost while the service was still running.");

    internal static void Ended(string end) => Terms.Add(1, new KeyValuePair<string, object?>("end", end));

    internal static void Overran() => Overruns.Add(1);
}

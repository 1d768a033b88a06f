using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>The metrics of entities, from the meter "Actors.Entities".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EntityInstruments
{
    public const string MeterName = "Actors.Entities";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Commands = Meter.CreateCounter<long>(
        "actors.entity.commands", "{command}", "Commands, by entity type and outcome.");

    private static readonly Histogram<double> Duration = Meter.CreateDurationHistogram(
        "actors.entity.command.duration", "The time from a command's arrival at its grain to its reply.");

    private static readonly Counter<long> Expiries = Meter.CreateCounter<long>(
        "actors.entity.expiries", "{entity}", "Entity records that expired.");

    /// <summary>Starts the series at 0, so that a rate includes the first expiry.</summary>
    internal static void Begin() => Expiries.Add(0);

    internal static void Executed(string type, string outcome, TimeSpan elapsed)
    {
        var tags = new KeyValuePair<string, object?>("actors.entity.type", type);
        Commands.Add(1, tags, new KeyValuePair<string, object?>("outcome", outcome));
        Duration.Record(elapsed.TotalSeconds, tags);
    }

    internal static void Expired() => Expiries.Add(1);
}

using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Commands;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>The metrics of entities, from the meter "Actors.Entities".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class EntityInstruments
{
    public const string MeterName = "Actors.Entities";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Commands = Meter.CreateCounter<long>(
        "actors.entity.commands", "{command}", "Commands, by entity type and outcome.");

    private static readonly Histogram<double> Duration = Meter.CreateDurationHistogram(
        "actors.entity.command.duration", "The time from a command's arrival at its grain to its reply.");

    private static readonly Counter<long> Expiries = Meter.CreateCounter<long>(
        "actors.entity.expiries", "{entity}", "Entity records that expired.");

    private static readonly Counter<long> Timers = Meter.CreateCounter<long>(
        "actors.entity.timers", "{timer}", "Timers that have fired, by entity type and outcome.");

    private static readonly Histogram<double> TimerDelay = Meter.CreateDurationHistogram(
        "actors.entity.timer.delay", "The time from when a timer was due until it fired.");

    /// <summary>Starts the series at 0, so that a rate includes the first expiry.</summary>
    internal static void Begin() => Expiries.Add(0);

    internal static void Executed(string type, CommandReply reply, TimeSpan elapsed)
    {
        var tags = new KeyValuePair<string, object?>("actors.entity.type", type);
        Commands.Add(1, tags, new KeyValuePair<string, object?>("outcome", OutcomeOf(reply)));
        Duration.Record(elapsed.TotalSeconds, tags);
    }

    /// <summary>Starts the series of a type's failed timers at 0, so that an alert sees the first one.</summary>
    internal static void Begin(string type) => Timers.Add(0, new("actors.entity.type", type), new("outcome", "failed"));

    internal static void TimerFired(string type, string outcome, TimeSpan delay)
    {
        var tags = new KeyValuePair<string, object?>("actors.entity.type", type);
        Timers.Add(1, tags, new KeyValuePair<string, object?>("outcome", outcome));
        TimerDelay.Record(delay.TotalSeconds, tags);
    }

    internal static void Expired() => Expiries.Add(1);

    private static string OutcomeOf(CommandReply reply) => reply switch
    {
        CommandReply.Done { Replayed: true } => "replayed",
        CommandReply.Done => "done",
        CommandReply.Refused { Refusal.Code: ActorsErrorCode.StateUnreadable } => "unreadable",
        _ => "refused",
    };
}

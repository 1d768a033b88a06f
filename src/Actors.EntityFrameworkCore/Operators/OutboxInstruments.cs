using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Actors.EntityFrameworkCore;

/// <summary>The metrics and spans of one outbox.</summary>
internal sealed class OutboxInstruments
{
    internal const string Name = "Actors.EntityFrameworkCore";

    private static readonly ActivitySource Source = new(Name);

    private readonly Counter<long> _messages;
    private readonly KeyValuePair<string, object?> _context;
    private readonly Func<OutboxStatus> _status;

    internal OutboxInstruments(IMeterFactory meters, string context, Func<OutboxStatus> status, TimeProvider time)
    {
        _status = status;
        _context = new("context", context);
        var meter = meters.Create(Name);
        _messages = meter.CreateCounter<long>(
            "actors.outbox.attempts", "{message}", "What this process has done with messages, by outcome.");
        meter.CreateObservableGauge(
            "actors.outbox.pending", () => Measure(census => census.Pending), "{message}", "Messages that are not delivered yet.");
        meter.CreateObservableGauge(
            "actors.outbox.failed", () => Measure(census => census.Failed), "{message}", "Messages whose last attempt has failed.");
        meter.CreateObservableGauge(
            "actors.outbox.age", () => Measure(census => census.AgeAt(time.GetUtcNow()).TotalSeconds), "s", "Age of the oldest message.");
        meter.CreateObservableGauge(
            "actors.outbox.unreachable",
            () => new Measurement<double>(status().Unreachable, _context),
            "{database}",
            "Databases whose outbox cannot be read.");
    }

    /// <summary>Continues the trace that has saved the message. A message without one starts none.</summary>
    internal static Activity? StartDelivery(OutboxMessage message, string? trace)
    {
        if (!Source.HasListeners()) return null;
        if (!ActivityContext.TryParse(trace, traceState: null, isRemote: true, out var parent)) return null;
        return Source.StartActivity("outbox deliver", ActivityKind.Producer, parent)
            ?.SetTag("actors.outbox.target", message.Target)
            .SetTag("messaging.system", "actors")
            .SetTag("messaging.operation.name", "deliver")
            .SetTag("messaging.message.id", message.Id.ToString());
    }

    /// <summary>
    /// Gives the relay's queries a parent that is not sampled. Otherwise a traced database driver starts a trace for each.
    /// </summary>
    internal static Activity? HideQueries() => Source.HasListeners() ? HiddenQueries.Start() : null;

    internal void Count(string outcome, int messages = 1) => _messages.Add(messages, _context, new("outcome", outcome));

    private IEnumerable<Measurement<double>> Measure(Func<OutboxCensus, double> value)
        => _status().Census is { } census ? [new Measurement<double>(value(census), _context)] : [];
}

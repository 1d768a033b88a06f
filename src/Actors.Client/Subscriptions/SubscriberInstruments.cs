using System.Diagnostics.Metrics;

namespace Actors.Subscriptions;

/// <summary>Metrics of subscribers. The meter is "Actors.Subscribers".</summary>
internal static class SubscriberInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Subscribers";

    private static readonly Meter Meter = new(MeterName);

    private static readonly Counter<long> Attempts = Meter.CreateCounter<long>(
        "actors.subscriber.attempts", "{event}", "Events that this process has tried to handle, by outcome.");

    private static readonly Histogram<double> Delay = Meter.CreateHistogram<double>(
        "actors.subscriber.delay",
        "s",
        "The time from an event's commit until it was handled.",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600] });

    private static readonly Counter<long> Loops = Meter.CreateCounter<long>(
        "actors.subscriber.loops", "{command}", "Commands with which this process's subscribers have continued a probable loop.");

    private static readonly Counter<long> Skips = Meter.CreateCounter<long>(
        "actors.subscriber.skipped", "{event}", "Events that a grain of a stream did not get, because their type is unknown or ambiguous.");

    internal static void Looped(string subscription) => Loops.Add(1, Tag("subscription", subscription));

    internal static void Skipped(string kind) => Skips.Add(1, Tag("kind", kind));

    internal static void Handled(string subscription, TimeSpan delay)
    {
        Attempts.Add(1, Tag("subscription", subscription), Tag("outcome", "handled"));
        Delay.Record(delay > TimeSpan.Zero ? delay.TotalSeconds : 0, Tag("subscription", subscription));
    }

    internal static void Failed(string subscription, int events) => Attempts.Add(events, Tag("subscription", subscription), Tag("outcome", "failed"));

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}

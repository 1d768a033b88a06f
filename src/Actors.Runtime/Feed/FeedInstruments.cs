using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Storage;

namespace Actors.Feed;

/// <summary>Metrics of the event feed. The meter is "Actors.Feed".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class FeedInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Feed";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Events = Meter.CreateCounter<long>("actors.feed.events", "{event}", "Events sent to readers.");
    private static readonly Counter<long> Expiries = Meter.CreateCounter<long>(
        "actors.feed.expired_cursors", "{read}", "Reads that were refused because events after their cursor were deleted.");

    private static readonly Histogram<double> Lag = Meter.CreateDurationHistogram(
        "actors.feed.lag", "Age of the newest event of a batch when it was sent. Compares the clocks of two machines.");

    /// <summary>Starts the counters at 0, so that the first increment is visible.</summary>
    internal static void Begin()
    {
        foreach (var counter in new[] { Events, Expiries }) counter.Add(0);
    }

    internal static void Sent(int events, TimeSpan lag)
    {
        Events.Add(events);
        Lag.Record(Math.Max(0, lag.TotalSeconds));
    }

    internal static void Expired() => Expiries.Add(1);
}

using System.Globalization;
using System.Text;
using Actors.Benchmarks.Events;

namespace Actors.Benchmarks.Reports;

/// <summary>The results about events as Markdown, to be pasted into docs/performance.md.</summary>
internal static class EventTables
{
    internal static string Of(IEnumerable<EventResult> results)
    {
        var text = new StringBuilder()
            .AppendLine("| | backlog | caught up | writes meanwhile, p99 | delay p50 | p99 | writes/s alone | with 10 subscribers | |")
            .AppendLine("|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        foreach (var one in results)
        {
            text.Append(CultureInfo.InvariantCulture, $"| {one.Side} | {one.Backlog:N0} | {one.CaughtUp:N0}/s | {Milliseconds(one.WriteMeanwhile)} ")
                .Append(CultureInfo.InvariantCulture, $"| {Milliseconds(one.P50)} | {Milliseconds(one.P99)} | {one.Alone.Rate:N0}, {one.Alone.Cost.TotalMicroseconds:0} µs each ")
                .Append(CultureInfo.InvariantCulture, $"| {one.Followed.Rate:N0}, {one.Followed.Cost.TotalMicroseconds:0} µs each with {one.Followed.Handled:0.0} handled ")
                .AppendLine(CultureInfo.InvariantCulture, $"| **{one.Followed.Rate / one.Alone.Rate:0.00}x** |");
        }

        return text.ToString();
    }

    /// <summary>The share of their events that the subscribers handle, while all sides write at the same rate.</summary>
    internal static string OfPaced(IEnumerable<(string Side, EventWrites Writes)> results, int subscribers)
    {
        var text = new StringBuilder()
            .AppendLine("| at the peer's rate | writes/s | CPU time of this process for each | share handled meanwhile |")
            .AppendLine("|---|---:|---:|---:|");
        foreach (var (side, writes) in results)
        {
            text.Append(CultureInfo.InvariantCulture, $"| {side} | {writes.Rate:N0} | {writes.Cost.TotalMicroseconds:0} µs ")
                .AppendLine(CultureInfo.InvariantCulture, $"| **{100 * writes.Handled / subscribers:0} %** |");
        }

        return text.ToString();
    }

    private static string Milliseconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.0} ms");
}

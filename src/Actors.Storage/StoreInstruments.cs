using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Actors.Storage;

/// <summary>Metrics and traces of the store. The meter and the activity source are "Actors.Storage".</summary>
internal static class StoreInstruments
{
    public const string Name = "Actors.Storage";

    private static readonly Meter Meter = new(Name);
    private static readonly ConcurrentDictionary<CommitQueue, bool> Queues = [];
    private static readonly ConcurrentDictionary<FeedTail, bool> Tails = [];
    private static readonly KeyValuePair<string, object?>[] Outcomes =
        [Outcome("unknown"), Outcome("committed"), Outcome("conflict"), Outcome("receipt-exists"), Outcome("busy")];

    private static readonly Counter<long> Writes = Meter.CreateCounter<long>(
        "actors.store.writes", "{write}", "Writes by outcome. A conflict means that the writer was an activation that has been replaced.");

    private static readonly Histogram<int> BatchSize = Meter.CreateHistogram<int>(
        "actors.store.batch.size", "{write}", "Writes in one commit.");

    private static readonly Histogram<double> CommitDuration = Meter.CreateDurationHistogram(
        "actors.store.commit.duration", "Duration of commits, from sending a batch to its response.");

    private static readonly Histogram<double> QueueWait = Meter.CreateDurationHistogram(
        "actors.store.queue.wait", "How long the oldest write of a batch had waited when the batch was sent.");

    private static readonly Counter<long> HeldRows = Meter.CreateCounter<long>(
        "actors.store.held_rows", "{write}", "Writes that found their row held by a user's transaction. Each retry counts.");

    private static readonly Counter<long> RefusedRequests = Meter.CreateCounter<long>(
        "actors.store.refused", "{request}", "Commits, reads and queries that were refused because too many were waiting, or because the database accepted no writes.");

    private static readonly ObservableGauge<long> Depth = Meter.CreateObservableGauge(
        "actors.store.queue.depth", static () => Queues.Keys.Sum(queue => (long)queue.Depth), "{write}", "Writes that wait to be sent, over all databases.");

    private static readonly ObservableGauge<long> Lanes = Meter.CreateObservableGauge(
        "actors.store.lanes.busy", static () => Queues.Keys.Sum(queue => (long)queue.BusyLanes), "{lane}", "Lanes that are sending commits, over all databases.");

    private static readonly ObservableGauge<double> FeedHeld = Meter.CreateObservableGauge(
        "actors.feed.held",
        static () => Tails.Keys.Select(tail => tail.Held.TotalSeconds).DefaultIfEmpty().Max(),
        "s",
        "How long an unfinished commit has held later events back from their readers.");

    /// <summary>Starts the counters at 0, so that the first increment is visible.</summary>
    public static void Begin()
    {
        foreach (var outcome in Outcomes) CountWrites(0, outcome);
        CountWrites(0, Outcome("failed"));
        HeldRows.Add(0);
    }

    internal static void Opened(CommitQueue queue) => Queues.TryAdd(queue, true);

    internal static void Closed(CommitQueue queue) => Queues.TryRemove(queue, out _);

    internal static void Opened(FeedTail tail) => Tails.TryAdd(tail, true);

    internal static void Closed(FeedTail tail) => Tails.TryRemove(tail, out _);

    internal static void Sent(int writes, TimeSpan waited)
    {
        BatchSize.Record(writes);
        QueueWait.Record(waited.TotalSeconds);
    }

    internal static void Refused(string what, int requests = 1) => RefusedRequests.Add(requests, new KeyValuePair<string, object?>("what", what));

    internal static void Answered(IReadOnlyList<WriteResult> results, TimeSpan elapsed)
    {
        CommitDuration.Record(elapsed.TotalSeconds);
        Span<int> counts = stackalloc int[Outcomes.Length];
        for (var i = 0; i < results.Count; i++)
        {
            // A moved write is counted where it ends.
            if (results[i] != WriteResults.Moved) counts[(int)results[i]]++;
        }

        for (var i = 1; i < counts.Length; i++)
        {
            if (counts[i] > 0) CountWrites(counts[i], Outcomes[i]);
        }

        if (counts[(int)WriteResult.Busy] > 0) HeldRows.Add(counts[(int)WriteResult.Busy]);
    }

    internal static void Failed(int writes) => CountWrites(writes, Outcome("failed"));

    internal static void Unknown(int writes) => CountWrites(writes, Outcomes[(int)WriteResult.Unknown]);

    private static void CountWrites(int writes, KeyValuePair<string, object?> outcome) => Writes.Add(writes, outcome);

    private static KeyValuePair<string, object?> Outcome(string outcome) => new("outcome", outcome);
}

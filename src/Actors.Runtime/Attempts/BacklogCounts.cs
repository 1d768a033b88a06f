using Actors.Records;
using Actors.Storage;

namespace Actors.Attempts;

/// <summary>
/// Counts unfinished sagas and jobs for callers that ask regularly. A small number is counted on every call, and a large one seldom. Use it
/// only on a grain's scheduler.
/// </summary>
internal sealed class BacklogCounts(StoreListings store, TimeProvider time)
{
    /// <summary>Every call counts up to this many rows for each number.</summary>
    internal const int Cap = 10_000;

    // A full count takes about a hundredth of the time.
    private const int Pause = 100;

    private static readonly TimeSpan AgeMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(10);

    private readonly Dictionary<RecordQuery, SharedReading<long>> _fullCounts = [];

    /// <summary>Counts by kind and status. It reads no row of another status.</summary>
    internal async Task<IReadOnlyList<StatusCount>> CountAsync(IEnumerable<string> statuses)
    {
        var counts = new List<StatusCount>();
        foreach (var status in statuses)
        {
            // With a status, the store applies the cap to each kind.
            var query = WorkRows.Everything with { Status = status };
            var kinds = await store.AskAsync(one => one.CountByStatusAsync(query with { CountMax = Cap }, CancellationToken.None));
            foreach (var capped in kinds)
            {
                counts.Add(capped with { Count = await CompleteAsync(query.In(capped.Kind), capped.Count) });
            }
        }

        return counts;
    }

    internal async Task<long> CountAsync(RecordQuery query) => await CompleteAsync(query, await ReadAsync(query with { CountMax = Cap }));

    private static TimeSpan AgeOf(TimeSpan took) => TimeSpan.FromTicks(Math.Clamp(took.Ticks * Pause, AgeMin.Ticks, AgeMax.Ticks));

    private async Task<long> CompleteAsync(RecordQuery query, long capped)
    {
        if (capped < Cap) return capped;
        if (!_fullCounts.TryGetValue(query, out var full))
        {
            full = new SharedReading<long>(() => ReadAsync(query), AgeOf, time);
            _fullCounts.Add(query, full);
        }

        return Math.Max(capped, await full.GetAsync(CancellationToken.None));
    }

    private Task<long> ReadAsync(RecordQuery query) => store.AskAsync(one => one.CountAsync(query, CancellationToken.None));
}

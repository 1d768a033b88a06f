using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Overview;

/// <summary>
/// Counts the sagas and jobs of the overview. Those that have ended can be millions, so a large store counts them in the background.
/// </summary>
internal sealed class SagaTotals(StoreListings store, TimeProvider time)
{
    private const int SmallStoreMax = 10_000;

    // The count takes at most a hundredth of the time.
    private const int Pause = 100;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMinutes(1);

    private readonly BacklogCounts _backlog = new(store, time);

    private Ended? _ended;
    private Task<Ended>? _counting;

    /// <summary>Returns the counts, and when the sagas that have ended were counted if that was earlier.</summary>
    internal async Task<(IReadOnlyList<StatusCount> Counts, DateTimeOffset? EndedAt)> CountAsync()
    {
        if (_ended is null || _ended.Counts.Sum(count => count.Count) < SmallStoreMax)
        {
            var first = await CountAsync(WorkRows.Everything with { CountMax = SmallStoreMax });
            if (first.Sum(count => count.Count) < SmallStoreMax) return (first, null);
        }

        var unfinished = await _backlog.CountAsync(WorkStatuses.Unfinished);
        var ended = await LatestEndedAsync();
        return ([.. unfinished, .. ended.Counts], ended.At);
    }

    /// <summary>Counts the sagas that have guessed a refusal. Their tag is in an index, so the others cost nothing.</summary>
    internal async Task<long> CountGuessesAsync()
    {
        var query = WorkRows.Everything with { Tag = WorkRows.TagOfUser(SagaRules.GuessedTag), CountMax = SagaRules.GuessesCountedMax };
        return Math.Min(await store.AskAsync(one => one.CountAsync(query, CancellationToken.None)), SagaRules.GuessesCountedMax);
    }

    private async Task<Ended> LatestEndedAsync()
    {
        if (_ended is null || time.GetUtcNow() >= _ended.NextAt) _counting ??= CountEndedAsync();
        if (_counting is { } counting && (counting.IsCompleted || _ended is null))
        {
            // If the count has failed, this caller gets the exception, and the next one counts again.
            _counting = null;
            _ended = await counting;
        }

        return _ended!;
    }

    private async Task<Ended> CountEndedAsync()
    {
        var (at, started) = (time.GetUtcNow(), time.GetTimestamp());
        var counts = await CountAsync(WorkRows.Everything);
        var pause = time.GetElapsedTime(started) * Pause;
        return new Ended(
            [.. counts.Where(count => !WorkStatuses.Unfinished.Contains(count.Status))], at, at + (pause > PauseMin ? pause : PauseMin));
    }

    private Task<IReadOnlyList<StatusCount>> CountAsync(RecordQuery query)
        => store.AskAsync(one => one.CountByStatusAsync(query, CancellationToken.None));

    private sealed record Ended(IReadOnlyList<StatusCount> Counts, DateTimeOffset At, DateTimeOffset NextAt);
}

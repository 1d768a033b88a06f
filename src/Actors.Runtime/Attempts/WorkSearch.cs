using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Attempts;

/// <summary>The conditions of a list of sagas or jobs that an index can have.</summary>
/// <param name="Query">The kinds, the prefix, one tag, the viewer, and the size of a page.</param>
/// <param name="Statuses">The statuses of the rows.</param>
internal sealed record WorkQuery(RecordQuery Query, ImmutableArray<string> Statuses)
{
    /// <summary>Whether <see cref="Statuses"/> are all that the rows of these kinds have, so that one read by key needs none.</summary>
    internal bool HasAllStatuses { get; init; }

    /// <summary>The kinds to read, in order, so that a million jobs do not hide ten sagas. Null: all that the query allows.</summary>
    internal IReadOnlyList<string>? OnlyKinds { get; init; }

    internal DateTimeOffset? StartedFrom { get; init; }

    internal DateTimeOffset? StartedBefore { get; init; }
}

/// <summary>Chooses an index, and returns the candidates for a list. Its caller checks each against all conditions.</summary>
internal sealed class WorkSearch(StoreListings store, WorkQuery request, CancellationToken cancellationToken)
{
    /// <summary>Up to this many rows are sorted, if no index has both their condition and their order.</summary>
    internal const int SortedMax = 10_000;

    /// <summary>Conditions that are in no index are checked row by row. A count or an order must do that in one call.</summary>
    internal const int ScannedMax = 100_000;

    // A list indexes the rows that were stored without a start, and leaves a larger number to StartBackfill.
    private const int CatchUpReadsMax = 20;

    private IReadOnlyList<StoredRecord>? _unindexed;

    private RecordQuery Query => request.Query;

    private RecordQuery Kinds => new() { Kind = Query.Kind, KindIsPrefix = Query.KindIsPrefix, Viewer = Query.Viewer };

    private ImmutableArray<string> Statuses => request.HasAllStatuses ? [] : request.Statuses;

    private bool HasTimes => request is not { StartedFrom: null, StartedBefore: null };

    /// <summary>Returns the candidates in the order of their keys.</summary>
    internal async Task<IAsyncEnumerable<StoredRecord>> ByKeyAsync(RecordPosition? after)
    {
        var query = Query;
        var isNarrow = HasTimes && await HasFewByNameAsync();
        if (!isNarrow && await CountByStartAsync(SortedMax) <= SortedMax) return ByStart(RecordOrder.ByKey, after, query.Limit);

        // To find a rare status among the rows of a common tag, the store would read all of them.
        if (query.Tag is not null && !Statuses.IsEmpty && await CountAsync(query, SortedMax) > SortedMax) query = query with { Tag = null };
        return ByKey(query, after?.Key);
    }

    /// <summary>
    /// Returns the candidates in the order of their starts, or null if the index is incomplete, or sorting them reads less.
    /// </summary>
    internal async Task<IAsyncEnumerable<StoredRecord>?> ByStartAsync(RecordOrder order, RecordPosition? after)
        => await HasFewByNameAsync() || !await CatchUpAsync() ? null : ByStart(order, after, Query.Limit);

    /// <summary>Returns all candidates in any order, or null if they are more than <paramref name="max"/>.</summary>
    internal async Task<IAsyncEnumerable<StoredRecord>?> AllAsync(int max)
    {
        var byStart = await CountByStartAsync(max) ?? long.MaxValue;
        long byKey = 0;
        RecordQuery[] parts = Statuses.IsEmpty ? [Query] : [.. Statuses.Select(status => Query with { Status = status })];
        foreach (var part in parts) byKey += await CountAsync(part, (int)Math.Min(byStart, max));

        if (Math.Min(byStart, byKey) > max) return null;
        return byStart < byKey
            ? ByStart(RecordOrder.OldestFirst, after: null, RecordQuery.LimitMax)
            : ByKey(Query with { Limit = RecordQuery.LimitMax }, after: null);
    }

    /// <summary>Counts the rows of the query that have a status.</summary>
    internal async Task<long> CountAsync(string status)
    {
        long count = 0;
        foreach (var part in Split(Query with { Status = status }))
        {
            count += await store.AskAsync(one => one.CountAsync(part, cancellationToken));
        }

        return count;
    }

    /// <summary>Counts the rows of the query by their kind and status.</summary>
    internal async Task<List<StatusCount>> CountByStatusAsync()
    {
        List<StatusCount> counts = [];
        foreach (var part in Split(Query)) counts.AddRange(await store.AskAsync(one => one.CountByStatusAsync(part, cancellationToken)));
        return counts;
    }

    /// <summary>Returns the query for each of the kinds to read.</summary>
    private IEnumerable<RecordQuery> Split(RecordQuery query) => request.OnlyKinds?.Select(query.In) ?? [query];

    private IAsyncEnumerable<StoredRecord> ByKey(RecordQuery query, RecordKey? after) => Split(query with { After = after })
        .Where(part => request.OnlyKinds is null || string.CompareOrdinal(part.Kind, after?.Kind) >= 0)
        .ToAsyncEnumerable()
        .SelectMany(part => RecordScans.ByKey(store, part, Statuses, part.After, cancellationToken));

    private async Task<bool> HasFewByNameAsync()
        => Query is not { Tag: null, Viewer: null, KeyPrefix: "" } && await CountAsync(Query, SortedMax) <= SortedMax;

    /// <summary>The result is exact up to <paramref name="max"/>.</summary>
    private async Task<long> CountAsync(RecordQuery query, int max)
    {
        long count = 0;
        foreach (var part in Split(query with { CountMax = max + 1 }))
        {
            count += await store.AskAsync(one => one.CountAsync(part, cancellationToken));
        }

        return count;
    }

    /// <summary>Returns null if the request has no time range, or the index is incomplete.</summary>
    private async Task<long?> CountByStartAsync(int max)
    {
        if (!HasTimes || !await CatchUpAsync()) return null;
        var query = StartQuery(Kinds with { CountMax = max + 1 }, RecordOrder.OldestFirst);
        return await store.AskAsync(one => one.Starts!.CountAsync(query, cancellationToken));
    }

    private async Task<bool> CatchUpAsync()
    {
        if (!StoredText.CanBeKept(Query.Kind)) return false;
        _unindexed ??= await StoredStarts.CatchUpAsync(store, Kinds with { Viewer = null }, CatchUpReadsMax, cancellationToken);
        return _unindexed is not null;
    }

    private IAsyncEnumerable<StoredRecord> ByStart(RecordOrder order, RecordPosition? after, int firstLimit)
    {
        return RecordScans.Scan(firstLimit, ReadAsync);

        async Task<RecordPage> ReadAsync(RecordPosition? last, int limit)
        {
            var query = StartQuery(Kinds with { Limit = limit, BytesMax = RecordPage.BytesMax }, order);
            if ((last ?? after) is { } position) query = query.Continue(position);

            List<RecordPage> pages = [new([.. _unindexed!.Where(query.Matches)], HasMore: false)];
            foreach (var part in Split(query.Records.SharedBy(Math.Max(1, request.OnlyKinds?.Count ?? 1))))
            {
                // The place to continue at can be that of another kind.
                var ofKind = query with { Records = part with { After = query.Records.After } };
                pages.Add(await store.AskAsync(one => one.Starts!.ListAsync(ofKind, cancellationToken)));
            }

            return RecordPage.Merge(pages, order, query.Records);
        }
    }

    private StartQuery StartQuery(RecordQuery records, RecordOrder order) => new(records, request.Statuses, order)
    {
        First = WorkRows.SortKeyOf(request.StartedFrom ?? DateTimeOffset.MinValue),
        Last = (request.StartedBefore ?? DateTimeOffset.MaxValue).UtcTicks - 1,
    };
}

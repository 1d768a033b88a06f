using System.Collections.Immutable;
using Actors.Jobs;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// Finds the sagas of one request. It chooses an index, and <see cref="Match"/> checks the conditions that the index does not have.
/// </summary>
internal sealed class SagaSearch(StoreListings store, ListSagas request, CancellationToken cancellationToken)
{
    /// <summary>Up to this many sagas are sorted, if no index has both their condition and their order.</summary>
    internal const int SortedMax = 10_000;

    internal static readonly ImmutableArray<SagaStatus> All = [.. Enum.GetValues<SagaStatus>().Skip(1)];
    internal static readonly ImmutableArray<SagaStatus> Moving = [SagaStatus.Running, SagaStatus.Compensating];
    internal static readonly ImmutableArray<SagaStatus> Unfinished = [.. Moving, SagaStatus.Waiting, SagaStatus.Stuck, SagaStatus.Paused];
    internal static readonly RecordQuery Everything = new() { Kind = SagaKeys.KindPrefix, KindIsPrefix = true };

    // A list indexes the sagas that were stored without a start, and leaves a larger number to StartBackfill.
    private const int CatchUpReadsMax = 20;

    private readonly string? _tenant = Tenants.Current;
    private IReadOnlyList<StoredRecord>? _unindexed;

    /// <summary>The kinds to read, in order, so that a million jobs do not hide ten sagas. Null: all that the request allows.</summary>
    internal IReadOnlyList<string>? OnlyKinds { get; init; }

    /// <summary>The conditions that the indexes in the order of keys have, without the statuses.</summary>
    internal RecordQuery Query => Kinds with { KeyPrefix = request.Prefix, Tag = Tag };

    /// <summary>
    /// The statuses that the sagas can have; empty for all. Sagas that have ended are at no step, and there can be many of them.
    /// </summary>
    internal ImmutableArray<SagaStatus> Statuses => request switch
    {
        { Statuses.IsEmpty: false } => request.Statuses,
        { IsRetrying: true } => Moving,
        { Step: not null } => Unfinished,
        { Code: not null } => All.Remove(SagaStatus.Completed),
        _ => [],
    };

    /// <summary>Whether there are conditions besides <see cref="Query"/> and <see cref="Statuses"/>.</summary>
    internal bool FiltersRows
        => request is not { IsRetrying: false, Code: null, StartedFrom: null, StartedBefore: null, AsOf: null }
            || (_tenant is not null && Tag != TenantTag)
            || (request.Step is not null && (request.Tag is not null || !IsTaggedByStep));

    private bool HasTimes => request is not { StartedFrom: null, StartedBefore: null };

    private RecordQuery Kinds => request.Definition is { } definition ? new RecordQuery { Kind = SagaKeys.Kind(definition) } : Everything;

    // Only stuck sagas have a tag for their step; a tag that changed with every step would make each write update an index.
    private bool IsTaggedByStep => request is { Step: not null, Statuses: [SagaStatus.Stuck] };

    // The store finds rows by one tag only. The step's tag is used first, because few sagas are stuck at a step.
    private string? Tag => IsTaggedByStep ? SagaFacets.TagOfStep(request.Step!) : UserTag ?? TenantTag ?? JobTag;

    // The other statuses of jobs are statuses of their rows.
    private string? JobTag => request.JobStatus is JobStatus.Scheduled or JobStatus.Running or JobStatus.Retrying
        ? JobIndex.TagOf(request.JobStatus.Value)
        : null;

    private string? UserTag => request.Tag is { } tag ? SagaFacets.TagOfUser(tag) : null;

    private string? TenantTag => _tenant is null ? null : SagaFacets.TagOfUser(Tenants.TagOf(_tenant));

    internal static ImmutableArray<string> NamesOf(ImmutableArray<SagaStatus> statuses)
        => [.. statuses.Distinct().Select(status => WireNames.Of(status))];

    /// <summary>
    /// Returns the state of a saga that meets the conditions, or null. All scans check the kind and the status themselves.
    /// </summary>
    internal SagaState? Match(StoredRecord row)
    {
        if (!row.Key.Key.StartsWith(request.Prefix, StringComparison.Ordinal)) return null;
        if (UserTag is { } tag && !row.Tags.Contains(tag)) return null;
        if (request.IsJob is { } isJob && row.Tags.Contains(JobIndex.Tag) != isJob) return null;
        if (request.JobStatus is { } status && !row.Tags.Contains(JobIndex.TagOf(status))) return null;
        var state = SagaState.Type.Read(row);
        if (!Tenants.Lists(_tenant, state.Context.Tenant, state.Tags)) return null;
        if (state.StartedAt < request.StartedFrom || state.StartedAt >= request.StartedBefore) return null;
        if (request.Code is { } code && SagaDescriptions.ErrorOf(state)?.Code != code) return null;
        if (request.IsDue is { } isDue && JobStates.IsDue(state, request.DueBy!.Value) != isDue) return null;
        if (request.AsOf is { } asOf && !EarlierMatches.IsKnown(request, state, row.UpdatedAt, asOf)) return null;
        return (request.Step is null || state.Step == request.Step) && (!request.IsRetrying || state.IsRetrying()) ? state : null;
    }

    /// <summary>Returns the candidates in the order of their keys.</summary>
    internal async Task<IAsyncEnumerable<StoredRecord>> ByKeyAsync(RecordPosition? after)
    {
        var query = Query with { Limit = request.Limit };
        var isNarrow = HasTimes && await HasFewByNameAsync();
        if (!isNarrow && await CountByStartAsync(SortedMax) <= SortedMax) return ByStart(RecordOrder.ByKey, after, request.Limit);

        // To find a rare status among the sagas of a common tag, the store would read all of them.
        if (Tag is not null && !Statuses.IsEmpty && await CountAsync(Query, SortedMax) > SortedMax) query = query with { Tag = null };
        return ByKey(query, after?.Key);
    }

    /// <summary>
    /// Returns the candidates in the order of their starts, or null if the index is incomplete, or sorting them reads less.
    /// </summary>
    internal async Task<IAsyncEnumerable<StoredRecord>?> ByStartAsync(RecordOrder order, RecordPosition? after)
        => await HasFewByNameAsync() || !await CatchUpAsync() ? null : ByStart(order, after, request.Limit);

    /// <summary>Returns all candidates in any order, or null if they are more than <paramref name="max"/>.</summary>
    internal async Task<IAsyncEnumerable<StoredRecord>?> AllAsync(int max)
    {
        var byStart = await CountByStartAsync(max) ?? long.MaxValue;
        long byKey = 0;
        RecordQuery[] parts = Statuses.IsEmpty ? [Query] : [.. NamesOf(Statuses).Select(status => Query with { Status = status })];
        foreach (var part in parts) byKey += await CountAsync(part, (int)Math.Min(byStart, max));

        if (Math.Min(byStart, byKey) > max) return null;
        return byStart < byKey
            ? ByStart(RecordOrder.OldestFirst, after: null, RecordQuery.LimitMax)
            : ByKey(Query with { Limit = RecordQuery.LimitMax }, after: null);
    }

    /// <summary>Counts the sagas of <see cref="Query"/> that have a status.</summary>
    internal async Task<long> CountAsync(SagaStatus status)
    {
        long count = 0;
        foreach (var part in Split(Query with { Status = WireNames.Of(status) }))
        {
            count += await store.AskAsync(one => one.CountAsync(part, cancellationToken));
        }

        return count;
    }

    /// <summary>Returns the query for each of the kinds to read.</summary>
    internal IEnumerable<RecordQuery> Split(RecordQuery query) => OnlyKinds?.Select(query.In) ?? [query];

    private IAsyncEnumerable<StoredRecord> ByKey(RecordQuery query, RecordKey? after) => Split(query with { After = after })
        .Where(part => OnlyKinds is null || string.CompareOrdinal(part.Kind, after?.Kind) >= 0)
        .ToAsyncEnumerable()
        .SelectMany(part => RecordScans.ByKey(store, part, NamesOf(Statuses), part.After, cancellationToken));

    private async Task<bool> HasFewByNameAsync()
        => (Tag is not null || request.Prefix.Length > 0) && await CountAsync(Query, SortedMax) <= SortedMax;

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
        if (!StoredText.CanBeKept(request.Definition)) return false;
        _unindexed ??= await StoredStarts.CatchUpAsync(store, Kinds, CatchUpReadsMax, cancellationToken);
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
            foreach (var part in Split(query.Records.SharedBy(Math.Max(1, OnlyKinds?.Count ?? 1))))
            {
                // The place to continue at can be that of another kind.
                var ofKind = query with { Records = part with { After = query.Records.After } };
                pages.Add(await store.AskAsync(one => one.Starts!.ListAsync(ofKind, cancellationToken)));
            }

            return RecordPage.Merge(pages, order, query.Records);
        }
    }

    private StartQuery StartQuery(RecordQuery records, RecordOrder order) => new(records, NamesOf(Statuses.IsEmpty ? All : Statuses), order)
    {
        First = SagaFacets.SortKeyOf(request.StartedFrom ?? DateTimeOffset.MinValue),
        Last = (request.StartedBefore ?? DateTimeOffset.MaxValue).UtcTicks - 1,
    };
}

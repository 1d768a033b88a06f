using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Upgrades;
using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Lists and counts sagas. Runs on the silo that receives the call.</summary>
[StatelessWorker(maxLocalWorkers: 16), Reentrant, GrainType(GrainTypes.SagaIndex)]
internal sealed class SagaIndexGrain(IRecordStore store, SagaCatalog catalog) : Grain, ISagaIndexGrain
{
    private static readonly ImmutableArray<SagaStatus> All = [.. Enum.GetValues<SagaStatus>().Skip(1)];
    private static readonly ImmutableArray<SagaStatus> Moving = [SagaStatus.Running, SagaStatus.Compensating];
    private static readonly ImmutableArray<SagaStatus> Unfinished = [.. Moving, SagaStatus.Waiting, SagaStatus.Stuck, SagaStatus.Paused];

    // Sorting reads all sagas that match, because an index by time would cost every step of every saga a write.
    private const int SortedMax = 10_000;

    // Conditions that are in no index are checked saga by saga. A list does that page by page, but a count or an order must do it in one call.
    private const int ScannedMax = 100_000;

    public Task<Page<SagaDescription>> ListAsync(ListSagas request, CancellationToken cancellationToken)
        => request.Order is { } order ? SortAsync(request, order, cancellationToken) : PageAsync(request, cancellationToken);

    public async Task<Page<SagaCount>> CountAsync(ListSagas request, CancellationToken cancellationToken)
    {
        var query = Query(request);
        if (RecordListing.Validate(query) is { } refusal) return new Page<SagaCount>([], Refusal: refusal);
        if (await RefuseScanAsync(request, cancellationToken) is { } tooMany) return new Page<SagaCount>([], Refusal: tooMany);
        var statuses = Statuses(request);
        if (!statuses.IsEmpty)
        {
            return new Page<SagaCount>([.. await Task.WhenAll(statuses.Select(
                async status => new SagaCount(status, await CountAsync(query with { Status = WireNames.Of(status) }, request, cancellationToken))))]);
        }

        var counts = await store.AskAsync(one => one.CountByStatusAsync(query, cancellationToken));
        return new Page<SagaCount>([.. All.Select(
            status => new SagaCount(status, counts.Where(one => one.Status == WireNames.Of(status)).Sum(one => one.Count)))]);
    }

    public async Task<Page<SagaDefinitionDescription>> ListDefinitionsAsync(CancellationToken cancellationToken)
        => new(await catalog.ListAsync(cancellationToken));

    private Task<Page<SagaDescription>> PageAsync(ListSagas request, CancellationToken cancellationToken) => RecordListing.PageAsync(
        store,
        Query(request) with { Limit = request.Limit },
        [.. Statuses(request).Select(status => WireNames.Of(status))],
        request.Cursor,
        FiltersRows(request),
        row => Read(row, request) is { } state ? Describe(row.Key.Key, state, request) : null,
        cancellationToken);

    private async Task<Page<SagaDescription>> SortAsync(ListSagas request, SagaOrder order, CancellationToken cancellationToken)
    {
        if (RecordListing.Validate(Query(request) with { Limit = request.Limit }) is { } invalid) return new Page<SagaDescription>([], Refusal: invalid);
        if (!request.IsSummary || request.Cursor is not null) return Refuse("A sorted list is a summary and has one page. Leave out the full view and the cursor, or the order.");
        if (!FiltersRows(request) && (await CountAsync(request, cancellationToken)).Items.Sum(one => one.Count) > SortedMax) return TooMany();
        if (await RefuseScanAsync(request, cancellationToken) is { } tooMany) return new Page<SagaDescription>([], Refusal: tooMany);
        var read = 0;
        List<SagaDescription> first = [];
        var next = request with { Limit = RecordQuery.LimitMax };
        while (true)
        {
            var page = await PageAsync(next, cancellationToken);
            read += page.Items.Length;
            if (read > SortedMax) return TooMany();
            first = [.. SagaDescriptions.Sort(first.Concat(page.Items), order).Take(request.Limit)];
            if (page.NextCursor is null) return new Page<SagaDescription>([.. first]);
            next = next with { Cursor = page.NextCursor };
        }

        static Page<SagaDescription> TooMany()
            => Refuse($"More than {SortedMax} sagas match, which is too many to sort. Add a condition such as a status, or leave out the order.");

        static Page<SagaDescription> Refuse(string detail) => new([], Refusal: new Refusal(ActorsErrorCode.InvalidRequest, detail));
    }

    private async Task<Refusal?> RefuseScanAsync(ListSagas request, CancellationToken cancellationToken)
    {
        if (!FiltersRows(request)) return null;
        var counts = await Task.WhenAll(Statuses(request).Select(
            status => store.AskAsync(one => one.CountAsync(Query(request) with { Status = WireNames.Of(status) }, cancellationToken))));
        return counts.Sum() <= ScannedMax ? null : new Refusal(
            ActorsErrorCode.InvalidRequest,
            $"These conditions would have to be checked on more than {ScannedMax} sagas. Add a definition, status, prefix or tag, or list the sagas page by page.");
    }

    private async Task<long> CountAsync(RecordQuery query, ListSagas request, CancellationToken cancellationToken)
    {
        if (!FiltersRows(request)) return await store.AskAsync(one => one.CountAsync(query, cancellationToken));
        query = query with { Limit = RecordQuery.LimitMax };
        long count = 0;
        while (true)
        {
            var rows = await store.AskAsync(one => one.ListAsync(query, cancellationToken));
            count += rows.Count(row => Read(row, request) is not null);
            if (rows.Count < query.Limit) return count;
            query = query with { After = rows[^1].Key };
        }
    }

    private static RecordQuery Query(ListSagas request) => new()
    {
        Kind = request.Definition is { } definition ? SagaKeys.Kind(definition) : SagaKeys.KindPrefix,
        KindIsPrefix = request.Definition is null,
        KeyPrefix = request.Prefix,
        Tag = Tag(request),
    };

    // Sagas that have ended are at no step, and there can be many of them.
    private static ImmutableArray<SagaStatus> Statuses(ListSagas request) => request switch
    {
        { Statuses.IsEmpty: false } => request.Statuses,
        { IsRetrying: true } => Moving,
        { Step: not null } => Unfinished,
        { Code: not null } => All.Remove(SagaStatus.Completed),
        _ => FiltersRows(request) ? All : [],
    };

    // Only stuck sagas have a tag for their step; a tag that changed with every step would make each write update an index.
    private static bool IsTaggedByStep(ListSagas request) => request is { Step: not null, Statuses: [SagaStatus.Stuck] };

    // The store finds rows by one tag only. The step's tag is used first, because few sagas are stuck at a step.
    private static string? Tag(ListSagas request) => IsTaggedByStep(request) ? SagaDescriptions.TagOfStep(request.Step!)
        : request.Tag is { } tag ? SagaDescriptions.TagOfUser(tag)
        : null;

    private static bool FiltersRows(ListSagas request)
        => request is not { IsRetrying: false, Code: null, StartedFrom: null, StartedBefore: null }
            || (request.Step is not null && (request.Tag is not null || !IsTaggedByStep(request)));

    private static SagaState? Read(StoredRecord row, ListSagas request)
    {
        if (request.Tag is { } tag && !row.Tags.Contains(SagaDescriptions.TagOfUser(tag))) return null;
        var state = StoredRows.Read<SagaState>(row);
        if (state.StartedAt < request.StartedFrom || state.StartedAt >= request.StartedBefore) return null;
        if (request.Code is { } code && SagaDescriptions.ErrorOf(state)?.Code != code) return null;
        return (request.Step is null || state.Step == request.Step) && (!request.IsRetrying || state.IsRetrying()) ? state : null;
    }

    private static SagaDescription Describe(string id, SagaState state, ListSagas request)
    {
        var saga = SagaDescriptions.Of(id, state);
        return request.IsSummary ? saga with { Input = "", Result = null } : saga;
    }
}

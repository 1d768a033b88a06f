using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Hosting;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Lists and counts sagas. Runs on the silo that receives the call.</summary>
[StatelessWorker(maxLocalWorkers: 16), Reentrant, GrainType(GrainTypes.SagaIndex)]
internal sealed class SagaIndexGrain(StoreListings store, SagaCatalog catalog, SagaRegistry registry) : WorkerGrain, ISagaIndexGrain
{
    private static readonly Refusal TooManyToCheck = Invalid(
        $"These conditions would have to be checked on more than {WorkSearch.ScannedMax} sagas. "
        + "Add a definition, status, prefix or tag, or list the sagas page by page.");

    public async Task<Page<SagaDescription>> ListAsync(ListSagas request, CancellationToken cancellationToken)
    {
        HashSet<SagaVersion> unread = [];
        var page = await FindAsync(request, unread, cancellationToken);

        // Only its definition says what a saga waits for. A silo reads each one in JSON once, so a second search is rare.
        var hasNewPlans = false;
        foreach (var version in unread) hasNewPlans |= await catalog.FindAsync(version, cancellationToken) is not null;
        return hasNewPlans ? await FindAsync(request, unread: [], cancellationToken) : page;
    }

    public async Task<Page<SagaCount>> CountAsync(ListSagas request, CancellationToken cancellationToken)
    {
        var search = await SearchAsync(request, cancellationToken);
        if (RecordListing.Validate(search.Query) is { } refusal) return new Page<SagaCount>([], Refusal: refusal);

        var statuses = search.Statuses.IsEmpty ? SagaSearch.All : search.Statuses;
        if (search.FiltersRows)
        {
            if (await search.Rows.AllAsync(WorkSearch.ScannedMax) is not { } rows) return new Page<SagaCount>([], Refusal: TooManyToCheck);
            var matches = rows.Where(row => search.Match(row) is not null).CountBy(row => row.Status);
            var found = await matches.ToDictionaryAsync(cancellationToken: cancellationToken);
            return new Page<SagaCount>(
                [.. statuses.Select(status => new SagaCount(status, found.GetValueOrDefault(WireNames.Of(status))))]);
        }

        if (!search.Statuses.IsEmpty) return new Page<SagaCount>([.. await Task.WhenAll(statuses.Select(CountOneAsync))]);
        var counts = await search.Rows.CountByStatusAsync();
        return new Page<SagaCount>([.. statuses.Select(
            status => new SagaCount(status, counts.Where(one => one.Status == WireNames.Of(status)).Sum(one => one.Count)))]);

        async Task<SagaCount> CountOneAsync(SagaStatus status) => new(status, await search.Rows.CountAsync(WireNames.Of(status)));
    }

    public async Task<Page<SagaDefinitionDescription>> ListDefinitionsAsync(CancellationToken cancellationToken)
        => new(await catalog.ListAsync(cancellationToken));

    public Task<DateTimeOffset> ReadClockAsync(CancellationToken cancellationToken)
        => store.AskAsync(one => one.ReadClockAsync(cancellationToken));

    private async Task<SagaSearch> SearchAsync(ListSagas request, CancellationToken cancellationToken)
    {
        var kinds = request.Definition is null
            ? await WorkRows.FindSagaKindsAsync(store, registry.Names, WorkRows.ViewerOf(request.Tag), cancellationToken)
            : null;
        return new SagaSearch(store, request, kinds, cancellationToken);
    }

    private async Task<Page<SagaDescription>> FindAsync(ListSagas request, HashSet<SagaVersion> unread, CancellationToken cancellationToken)
    {
        var search = await SearchAsync(request, cancellationToken);
        if (Validate(request, search) is { } invalid) return Refuse(invalid);
        var order = request.Order switch
        {
            SagaOrder.StartedFirst => RecordOrder.OldestFirst,
            SagaOrder.StartedLast => RecordOrder.NewestFirst,
            _ => RecordOrder.ByKey,
        };
        if (!PageCursor.TryRead(search.Query, order, request.Cursor, out var after)) return Refuse(PageCursor.Invalid);
        if (request.Order is null) return await PageAsync(await search.Rows.ByKeyAsync(after), RecordListing.ScannedMax);
        if (IsByStart(request) && await search.Rows.ByStartAsync(order, after) is { } ordered)
        {
            return await PageAsync(ordered, WorkSearch.ScannedMax);
        }

        return await SortAsync(request, search, order, after, unread);

        Task<Page<SagaDescription>> PageAsync(IAsyncEnumerable<StoredRecord> rows, int scannedMax)
            => RecordListing.PageAsync(rows, order, request.Limit, scannedMax, row => Describe(row, search, request, unread), search.IsOwn);
    }

    private static Refusal? Validate(ListSagas request, SagaSearch search)
    {
        if (RecordListing.Validate(search.Query with { Limit = request.Limit }) is { } invalid) return invalid;
        if (request.Order is null) return null;
        if (!request.IsSummary) return Invalid("A sorted list is a summary. Leave out the full view or the order.");
        if (request.Cursor is null || IsByStart(request)) return null;
        return Invalid("A list in the order of the last progress has one page. Leave out the cursor, or order by the start.");
    }

    /// <summary>Reads all candidates, and keeps those of the page.</summary>
    private async Task<Page<SagaDescription>> SortAsync(
        ListSagas request, SagaSearch search, RecordOrder order, RecordPosition? after, HashSet<SagaVersion> unread)
    {
        if (await search.Rows.AllAsync(search.FiltersRows ? WorkSearch.ScannedMax : WorkSearch.SortedMax) is not { } rows)
        {
            return Refuse(search.FiltersRows ? TooManyToCheck : TooManyToSort(request));
        }

        var matches = 0;
        List<SagaDescription> first = [];
        await foreach (var row in rows)
        {
            if (Describe(row, search, request, unread) is not { } saga) continue;
            if (++matches > WorkSearch.SortedMax) return Refuse(TooManyToSort(request));
            if (after is null || order.Compare(PositionOf(saga), after.Value) > 0) first.Add(saga);
            if (first.Count > RecordQuery.LimitMax * 2) first = [.. Sort(first).Take(request.Limit + 1)];
        }

        ImmutableArray<SagaDescription> page = [.. Sort(first).Take(request.Limit)];
        var hasMore = IsByStart(request) && first.Count > request.Limit;
        return new Page<SagaDescription>(page, hasMore ? PageCursor.Write(PositionOf(page[^1]), order) : null);

        IEnumerable<SagaDescription> Sort(List<SagaDescription> sagas)
            => IsByStart(request) ? sagas.OrderBy(PositionOf, order) : SagaDescriptions.Sort(sagas, request.Order!.Value);
    }

    private static bool IsByStart(ListSagas request) => request.Order is SagaOrder.StartedFirst or SagaOrder.StartedLast;

    private static RecordPosition PositionOf(SagaDescription saga)
        => new(WorkRows.SortKeyOf(saga.StartedAt), RecordKey.Create(SagaKeys.Kind(saga.Definition), saga.Id));

    private SagaDescription? Describe(StoredRecord row, SagaSearch search, ListSagas request, HashSet<SagaVersion> unread)
    {
        if (search.Match(row) is not { } state) return null;

        var plan = state.IsFinal() ? null : registry.PlanOf(state);
        if (plan is null && state.Phase() == SagaPhase.Waiting) unread.Add(SagaVersion.Of(state));
        var saga = SagaDescriptions.Of(row.Key.Key, state, plan);
        return request.IsSummary ? saga with { Input = "", Result = null } : saga;
    }

    private static Refusal TooManyToSort(ListSagas request)
    {
        var until = IsByStart(request) ? " until the store has indexed their start times" : "";
        return Invalid(
            $"More than {WorkSearch.SortedMax} sagas match, which is too many to sort{until}. "
            + "Add a condition such as a status, or leave out the order.");
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);

    private static Page<SagaDescription> Refuse(Refusal refusal) => new([], Refusal: refusal);
}

using Actors.Attempts;
using Actors.Contracts;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;
using Orleans.Concurrency;

namespace Actors.Jobs;

/// <summary>Lists and counts jobs. Runs on the silo that receives the call.</summary>
[StatelessWorker(maxLocalWorkers: 16), Reentrant, GrainType(GrainTypes.JobIndex)]
internal sealed class JobIndexGrain(StoreListings store, JobPauses pauses, JobClasses classes) : WorkerGrain, IJobIndexGrain
{
    private static readonly Refusal TooManyToCheck = new(
        ActorsErrorCode.InvalidRequest,
        $"A tag, a code, 'due' or the tenant would have to be checked on more than {WorkSearch.ScannedMax} jobs. "
        + "Add a name, a prefix or a status, or list them page by page.");

    private static readonly Refusal TooManyToSort = new(
        ActorsErrorCode.InvalidRequest,
        $"More than {WorkSearch.SortedMax} jobs match, which is too many to sort until the store has indexed their times. "
        + "Add a condition such as a status, or leave out the order.");

    public async Task<Page<JobDescription>> ListAsync(ListJobs request, CancellationToken cancellationToken)
    {
        var search = await JobSearch.BeginAsync(store, JobConditions.Of(request), cancellationToken);
        if (RecordListing.Validate(search.Query) is { } invalid) return new Page<JobDescription>([], Refusal: invalid);

        var order = request.IsNewestFirst ? RecordOrder.NewestFirst : RecordOrder.ByKey;
        if (!PageCursor.TryRead(search.Query, order, request.Cursor, out var after)) return new([], Refusal: PageCursor.Invalid);

        var rows = request.IsNewestFirst ? await NewestFirstAsync(search, after) : await search.Rows.ByKeyAsync(after);
        if (rows is null) return new Page<JobDescription>([], Refusal: TooManyToSort);

        var scannedMax = request.IsNewestFirst ? WorkSearch.ScannedMax : RecordListing.ScannedMax;
        var page = await RecordListing.PageAsync(rows, order, request.Limit, scannedMax, Find, search.IsOwn);
        var paused = await FindPausedAsync(page.Items);
        var jobs = page.Items.Select(found => JobDescriptions.Summarize(
            found.Key, Marked(found), new ClassFacts(paused.Contains(found.Key.Kind), IsMissing: false)));
        return new Page<JobDescription>([.. jobs], page.NextCursor);

        Found? Find(StoredRecord row) => search.Match(row) is { } job ? new Found(row.Key, job) : null;
    }

    public async Task<Page<JobCount>> CountAsync(ListJobs request, CancellationToken cancellationToken)
    {
        var filter = JobConditions.Of(request with { Limit = RecordQuery.LimitMax });
        var search = await JobSearch.BeginAsync(store, filter, cancellationToken);
        if (RecordListing.Validate(search.Query) is { } invalid) return new Page<JobCount>([], Refusal: invalid);

        // A query has one tag, and a legacy row needs that place for its status.
        var hasTwoTags = search.Query.Tag is not null && search.HasLegacyRows;

        // Another tenant's job can have both tags too.
        var isCheckedByState = Tenants.Current is not null && request.Tag is not null;
        var needsRows = hasTwoTags || isCheckedByState || request is not { Code: null, IsDue: null, AsOf: null };

        var counts = needsRows ? await CountRowsAsync(search) : await CountInIndexAsync(search, request.Status, cancellationToken);
        if (counts is null) return new Page<JobCount>([], Refusal: TooManyToCheck);

        var statuses = request.Status is { } only ? [only] : JobFacets.All;
        return new Page<JobCount>([.. statuses.Select(status => new JobCount(status, counts.GetValueOrDefault(status)))]);
    }

    /// <summary>A summary cuts the input off, so its secrets cannot be found later.</summary>
    private JobState Marked(Found found)
    {
        var type = classes.Find(JobRules.NameOf(found.Key.Kind))?.Input;
        return found.Job with { Input = new JsonText(DeclaredSecrets.Mark(found.Job.Input.Text, type)) };
    }

    /// <summary>Returns null if there are too many.</summary>
    private static async Task<Dictionary<JobStatus, long>?> CountRowsAsync(JobSearch search)
    {
        if (await search.Rows.AllAsync(WorkSearch.ScannedMax) is not { } rows) return null;
        var counts = rows.Select(search.Match).OfType<JobState>().CountBy(job => job.Status);
        return await counts.ToDictionaryAsync(count => count.Key, count => (long)count.Value);
    }

    /// <summary>Reads each class with one statement, so that a job which changes its status meanwhile counts once.</summary>
    private async Task<Dictionary<JobStatus, long>> CountInIndexAsync(JobSearch search, JobStatus? only, CancellationToken cancellation)
    {
        if (search.HasLegacyRows) return await LegacyJobs.CountWithCurrentAsync(store, search, cancellation);
        if (only is { } status) return new() { [status] = await search.Rows.CountAsync(JobFacets.NameOf(status)) };
        return JobFacets.Sum(await search.Rows.CountByStatusAsync(), some => JobFacets.Read(some.Status));
    }

    /// <summary>Returns null if no index has the order, and the candidates are too many to sort.</summary>
    private static async Task<IAsyncEnumerable<StoredRecord>?> NewestFirstAsync(JobSearch search, RecordPosition? after)
    {
        var order = RecordOrder.NewestFirst;
        if (await search.Rows.ByStartAsync(order, after) is { } indexed) return indexed;
        if (await search.Rows.AllAsync(WorkSearch.SortedMax) is not { } rows) return null;

        // Only one page is kept, because the inputs can be large.
        var limit = search.Query.Limit;
        List<StoredRecord> first = [];
        await foreach (var row in rows)
        {
            if (search.Match(row) is not { } job) continue;
            var dated = row with { Start = WorkRows.SortKeyOf(job.StartedAt) };
            if (after is null || order.Compare(dated.Position, after.Value) > 0) first.Add(dated);
            if (first.Count > limit * 2) first = [.. first.Order<StoredRecord>(order).Take(limit)];
        }

        return first.Order<StoredRecord>(order).ToAsyncEnumerable();
    }

    /// <summary>Returns the kinds of the waiting jobs whose class is paused.</summary>
    private async Task<HashSet<string>> FindPausedAsync(IEnumerable<Found> jobs)
    {
        var kinds = jobs.Where(found => found.Job.Outcome is null).Select(found => found.Key.Kind).Distinct().ToList();
        var modes = await Task.WhenAll(kinds.Select(kind => pauses.ReadAsync(JobRules.NameOf(kind))));
        return [.. kinds.Where((_, index) => modes[index] == ClassMode.Paused)];
    }

    private sealed record Found(RecordKey Key, JobState Job);
}

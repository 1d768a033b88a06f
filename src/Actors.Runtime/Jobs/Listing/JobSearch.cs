using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Jobs;

/// <summary>The conditions of a list of jobs, with those that only a purge has.</summary>
/// <param name="List">The conditions of the list.</param>
/// <param name="Statuses">The statuses that the jobs can have.</param>
internal sealed record JobConditions(ListJobs List, ImmutableArray<JobStatus> Statuses)
{
    internal DateTimeOffset? StartedFrom { get; init; }

    internal DateTimeOffset? StartedBefore { get; init; }

    internal static JobConditions Of(ListJobs list) => new(list, list switch
    {
        { Status: { } status } => [status],
        { IsDue: not null } => [JobStatus.Scheduled, JobStatus.Retrying],
        { Code: not null } => JobFacets.All.Remove(JobStatus.Succeeded),
        _ => JobFacets.All,
    });
}

/// <summary>Finds the jobs of one filter. An index gives the candidates, and <see cref="Match"/> checks all conditions.</summary>
internal sealed class JobSearch
{
    private readonly StoreListings _store;
    private readonly JobConditions _filter;
    private readonly string? _tenant = Tenants.Current;

    private JobSearch(
        StoreListings store, JobConditions filter, IReadOnlyList<string>? kinds, bool hasLegacyRows, CancellationToken cancellation)
    {
        _store = store;
        _filter = filter;
        HasLegacyRows = hasLegacyRows;
        var list = filter.List;
        Query = (list.Name is { } name ? new RecordQuery { Kind = JobRules.KindOf(name) } : WorkRows.Everything) with
        {
            KeyPrefix = list.Prefix ?? "",
            Tag = list.Tag is { } tag ? WorkRows.TagOfUser(tag) : null,
            Viewer = WorkRows.ViewerOf(list.Tag),
            Limit = list.Limit,
        };

        var legacy = hasLegacyRows ? filter.Statuses.SelectMany(status => LegacyJobs.StatusesOf(status)).Distinct() : [];
        var rows = new WorkQuery(Query, [.. filter.Statuses.Select(JobFacets.NameOf), .. legacy])
        {
            // A row that is converted between the reads of two statuses would be missed.
            HasAllStatuses = hasLegacyRows || filter.Statuses.Length == JobFacets.All.Length,
            OnlyKinds = kinds,
            StartedFrom = filter.StartedFrom,
            StartedBefore = filter.StartedBefore,
        };
        Rows = new WorkSearch(store, rows, cancellation);
    }

    /// <summary>The conditions that the indexes in the order of keys have, without the statuses.</summary>
    internal RecordQuery Query { get; }

    internal WorkSearch Rows { get; }

    /// <summary>Whether rows of an earlier release are left, whose statuses are those of sagas.</summary>
    internal bool HasLegacyRows { get; }

    internal static async Task<JobSearch> BeginAsync(StoreListings store, JobConditions filter, CancellationToken cancellationToken)
    {
        if (filter.List is { IsDue: not null, DueBy: null } list)
        {
            var now = list.AsOf ?? await store.AskAsync(one => one.ReadClockAsync(cancellationToken));
            filter = filter with { List = list with { DueBy = now } };
        }

        var kinds = filter.List.Name is null ? await FindKindsAsync(store, WorkRows.ViewerOf(filter.List.Tag), cancellationToken) : null;
        return new JobSearch(store, filter, kinds, await LegacyJobs.AnyAsync(store, cancellationToken), cancellationToken);
    }

    /// <summary>Returns the kinds that have jobs, in order, also if no silo has their class any more.</summary>
    internal static Task<List<string>> FindKindsAsync(StoreListings store, CancellationToken cancellationToken)
        => FindKindsAsync(store, tag: null, cancellationToken);

    private static async Task<List<string>> FindKindsAsync(StoreListings store, string? tag, CancellationToken cancellationToken)
    {
        List<string> kinds = [];
        foreach (var first in await WorkRows.FindFirstRowsAsync(store, tag, cancellationToken))
        {
            // A name can pass between a saga class and a job with a deployment.
            if (WorkRows.IsJob(first) || await HasJobsAsync(store, first.Key.Kind, cancellationToken)) kinds.Add(first.Key.Kind);
        }

        return kinds;
    }

    /// <summary>Whether a kind has any job that this release has written.</summary>
    private static async Task<bool> HasJobsAsync(StoreListings store, string kind, CancellationToken cancellationToken)
    {
        var records = new RecordQuery { Kind = kind, Limit = 1, CountMax = 1, EmptiesUndecryptable = true };
        var statuses = JobFacets.NamesOf(JobFacets.All);
        if (store.Starts is not { } starts)
        {
            return await RecordScans.ByKey(store, records, statuses, null, cancellationToken).AnyAsync(cancellationToken);
        }

        // One statement for all statuses.
        var query = new StartQuery(records, statuses, RecordOrder.OldestFirst) { First = StartQuery.Unknown };
        return await store.AskAsync(_ => starts.CountAsync(query, cancellationToken)) > 0;
    }

    /// <summary>Whether the caller may learn the id of a row.</summary>
    internal bool IsOwn(StoredRecord row)
    {
        if (_tenant is null) return true;
        return WorkRows.IsJob(row) && _store.ReadOrSkip(JobState.Type, row) is { } job && !JobState.Type.IsForeign(job, _tenant);
    }

    /// <summary>Returns the state of a job that meets the conditions, or null.</summary>
    internal JobState? Match(StoredRecord row)
    {
        var list = _filter.List;
        if (!WorkRows.IsJob(row) || !row.Key.Key.StartsWith(Query.KeyPrefix, StringComparison.Ordinal)) return null;
        if (list.Tag is { } tag && !row.Tags.Contains(WorkRows.TagOfUser(tag))) return null;

        if (_store.ReadOrSkip(JobState.Type, row) is not { } job) return null;
        if (!_filter.Statuses.Contains(job.Status) || !Tenants.Lists(_tenant, job.Context.Tenant, job.Tags)) return null;
        if (job.StartedAt < _filter.StartedFrom || job.StartedAt >= _filter.StartedBefore) return null;
        if (list.Code is { } code && JobDescriptions.ErrorOf(job)?.Code != code) return null;
        if (list.IsDue is { } isDue && !(job.IsQueued && job.PlaceAt <= list.DueBy == isDue)) return null;
        return list.AsOf is { } asOf && !HasMatchedAt(asOf, job, row.UpdatedAt) ? null : job;
    }

    /// <summary>Whether a job that matches now has also matched at an earlier time. In doubt, it has not.</summary>
    private bool HasMatchedAt(DateTimeOffset asOf, JobState job, DateTimeOffset writtenAt)
    {
        if (writtenAt <= asOf) return true;

        // Each attempt can change an error or the time of a retry, and the row does not say when.
        if (_filter.List.Code is not null) return false;
        if (_filter.List.IsDue is not null && job.Attempts > 0) return false;

        // Claims and progress are written all the time, and leave a job in the filter of its status.
        if ((job.StatusSince ?? job.StartedAt) > asOf) return false;

        // A key can have another run in the same status, and is found by the tags of the run that follows too.
        if (job.Key?.Next?.EnqueuedAt > asOf) return false;
        return job.ChangedAt <= asOf;
    }
}

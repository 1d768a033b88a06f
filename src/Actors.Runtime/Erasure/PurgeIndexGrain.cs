using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Erasure;

/// <inheritdoc cref="IPurgeIndexGrain"/>
[StatelessWorker, Reentrant, GrainType(GrainTypes.PurgeIndex)]
internal sealed class PurgeIndexGrain(StoreListings store) : WorkerGrain, IPurgeIndexGrain
{
    /// <summary>Begins the cursors among the jobs. No cursor of a list has a dot.</summary>
    private const string InJobs = "jobs.";

    public async Task<Page<SagaDescription>> ListAsync(ListSagas filter, CancellationToken cancellationToken)
    {
        if (filter.Cursor is { } cursor && cursor.StartsWith(InJobs, StringComparison.Ordinal))
        {
            return await ListJobsAsync(filter, cursor == InJobs ? null : cursor[InJobs.Length..], cancellationToken);
        }

        var sagas = await GrainFactory.GetRecordGrain<ISagaIndexGrain>(GrainTypes.SagaIndex, "0").ListAsync(filter, cancellationToken);
        return sagas is { Refusal: null, NextCursor: null } ? sagas with { NextCursor = InJobs } : sagas;
    }

    /// <summary>Returns the statuses of the jobs that match the conditions which only sagas have.</summary>
    private static ImmutableArray<JobStatus> StatusesOf(ListSagas filter)
    {
        var statuses = filter switch
        {
            { Step: not (null or JobRules.Step) } => [],
            { IsRetrying: true } => [JobStatus.Retrying],
            { Step: not null } => JobFacets.Unfinished,
            _ => JobFacets.All,
        };
        return filter.Statuses.IsEmpty ? statuses : statuses.RemoveAll(one => !filter.Statuses.Contains(JobFacets.SharedStatusOf(one)));
    }

    private static SagaDescription Describe(RecordKey key, JobState job) => new()
    {
        Definition = JobRules.NameOf(key.Kind),
        Id = key.Key,
        Status = JobFacets.SharedStatusOf(job),
        Direction = SagaDirection.Forward,
        IsPurged = job.IsPurged,
        Version = job.Version,
        DefinitionVersion = 1,
        Input = "",
        StartedAt = job.StartedAt,
        UpdatedAt = job.ChangedAt,
        Tags = job.Tags,
        Context = job.Metadata?.Context,
    };

    private async Task<Page<SagaDescription>> ListJobsAsync(ListSagas filter, string? cursor, CancellationToken cancellationToken)
    {
        if (StatusesOf(filter) is not [_, ..] statuses) return new Page<SagaDescription>([]);

        var list = new ListJobs
        {
            Name = filter.Definition,
            Prefix = filter.Prefix,
            Tag = filter.Tag,
            Code = filter.Code,
            AsOf = filter.AsOf,
            Limit = filter.Limit,
        };
        var conditions = new JobConditions(list, statuses) { StartedFrom = filter.StartedFrom, StartedBefore = filter.StartedBefore };
        var search = await JobSearch.BeginAsync(store, conditions, cancellationToken);
        if (!PageCursor.TryRead(search.Query, RecordOrder.ByKey, cursor, out var after)) return new([], Refusal: PageCursor.Invalid);

        var rows = await search.Rows.ByKeyAsync(after);
        var page = await RecordListing.PageAsync(rows, RecordOrder.ByKey, filter.Limit, RecordListing.ScannedMax, Find, search.IsOwn);
        return page.NextCursor is { } next ? page with { NextCursor = InJobs + next } : page;

        SagaDescription? Find(StoredRecord row) => search.Match(row) is { } job ? Describe(row.Key, job) : null;
    }
}

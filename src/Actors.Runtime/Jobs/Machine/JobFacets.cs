using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>The status and the tags by which the row of a job is found. A job without tags or a context has none.</summary>
internal static class JobFacets
{
    internal static readonly ImmutableArray<JobStatus> All = [.. Enum.GetValues<JobStatus>().Skip(1)];
    internal static readonly ImmutableArray<JobStatus> Moving = [JobStatus.Scheduled, JobStatus.Running, JobStatus.Retrying];
    internal static readonly ImmutableArray<JobStatus> Unfinished = [.. Moving, JobStatus.Failed];

    private static readonly Dictionary<JobStatus, string> Names = All.ToDictionary(
        status => status, status => WorkRows.JobPrefix + WireNames.Of(status));

    internal static Facets Of(JobState job)
    {
        var tags = job.Key?.Next is { } next ? [.. job.Tags.Union(next.Job.Tags)] : job.Tags;
        return new Facets(NameOf(job.Status), tags.IsEmpty ? [] : [.. tags.Select(WorkRows.TagOfUser)]);
    }

    internal static string NameOf(JobStatus status) => Names[status];

    internal static ImmutableArray<string> NamesOf(IEnumerable<JobStatus> statuses) => [.. statuses.Select(NameOf)];

    /// <summary>Returns the status of a job's row; null for any other.</summary>
    internal static JobStatus? Read(string status) => All.Cast<JobStatus?>().FirstOrDefault(one => Names[one!.Value] == status);

    /// <summary>Adds up counts of rows for each status. Those for which <paramref name="statusOf"/> finds none are left out.</summary>
    internal static Dictionary<JobStatus, long> Sum(List<StatusCount> counts, Func<StatusCount, JobStatus?> statusOf)
    {
        var byStatus = counts.ToLookup(statusOf, some => some.Count);
        return All.ToDictionary(status => status, status => byStatus[status].Sum());
    }

    /// <summary>Returns the status that events, metrics and the filters of purges give a job. They share those of sagas.</summary>
    internal static SagaStatus SharedStatusOf(JobState job)
        => job is { AwaitsBuild: true, IsQueued: true } ? SagaStatus.Waiting : SharedStatusOf(job.Status);

    /// <inheritdoc cref="SharedStatusOf(JobState)"/>
    internal static SagaStatus SharedStatusOf(JobStatus status) => status switch
    {
        JobStatus.Succeeded => SagaStatus.Completed,
        JobStatus.Cancelled => SagaStatus.Compensated,
        JobStatus.Failed => SagaStatus.Stuck,
        _ => SagaStatus.Running,
    };
}

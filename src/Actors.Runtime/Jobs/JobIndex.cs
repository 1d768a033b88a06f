using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Tells jobs from sagas by the tags of their rows, also if no silo has their class any more.</summary>
internal static class JobIndex
{
    /// <summary>The tag of all jobs. A search by the tags of their statuses would miss a job whose status changes meanwhile.</summary>
    internal const string Tag = "job";

    internal static readonly ImmutableArray<JobStatus> Statuses = [.. Enum.GetValues<JobStatus>().Skip(1)];

    /// <summary>The greatest key that the store accepts.</summary>
    private static readonly string LastKey = string.Concat(Enumerable.Repeat("\U0010FFFF", 128));

    internal static string TagOf(JobStatus status) => $"job:{WireNames.Of(status)}";

    /// <summary>Returns the kinds that have jobs, in order. It reads one row of each.</summary>
    internal static Task<List<string>> FindJobKindsAsync(StoreListings store, CancellationToken cancellationToken)
        => FindKindsAsync(store, Tag, cancellationToken);

    /// <summary>Returns the kinds of sagas and jobs, in order.</summary>
    internal static Task<List<string>> FindAllKindsAsync(StoreListings store, CancellationToken cancellationToken)
        => FindKindsAsync(store, tag: null, cancellationToken);

    internal static Task<long> CountAsync(StoreListings store, RecordQuery jobs, JobStatus status, CancellationToken cancellationToken)
        => store.AskAsync(one => one.CountAsync(jobs with { Tag = TagOf(status) }, cancellationToken));

    private static async Task<List<string>> FindKindsAsync(StoreListings store, string? tag, CancellationToken cancellationToken)
    {
        List<string> kinds = [];
        var query = SagaSearch.Everything with { Tag = tag, Limit = 1, EmptiesUndecryptable = true };
        while (await store.AskAsync(one => one.PageAsync(query, cancellationToken)) is { Records: [var first, ..] })
        {
            kinds.Add(first.Key.Kind);
            query = query with { After = RecordKey.Create(first.Key.Kind, LastKey) };
        }

        return kinds;
    }
}

using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Attempts;

/// <summary>
/// The rows of sagas and jobs. Both have the kind <c>saga/{name}</c>, which events, receipts and rights name. A row's status tells them
/// apart.
/// </summary>
internal static class WorkRows
{
    /// <summary>How the statuses of jobs begin.</summary>
    internal const string JobPrefix = "job-";

    internal static readonly RecordQuery Everything = new() { Kind = SagaKeys.KindPrefix, KindIsPrefix = true };

    /// <summary>A name can pass from a job to a saga class with a deployment.</summary>
    internal static readonly Refusal IdIsTaken = new(
        ActorsErrorCode.SagaInputDiffers, "A job with this name has the id, so nothing was started. Use another id.");

    /// <summary>The greatest key that the store accepts.</summary>
    private static readonly string LastKey = string.Concat(Enumerable.Repeat("\U0010FFFF", 128));

    internal static bool IsJob(StoredRecord row) => IsJob(row.Key.Kind, row.Status, row.Tags);

    internal static bool IsJob(string kind, string status, ImmutableArray<string> tags)
    {
        if (!kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal)) return false;
        return status.StartsWith(JobPrefix, StringComparison.Ordinal) || tags.Contains(LegacyJobs.Tag);
    }

    internal static bool IsSaga(StoredRecord row) => !IsJob(row);

    internal static string TagOfUser(string tag) => $"tag:{tag}";

    /// <summary>Returns the <see cref="RecordQuery.Viewer"/> of the running code, for a list by a tag or by none.</summary>
    internal static string? ViewerOf(string? listedTag) => Tenants.ViewerOf(Tenants.Current, listedTag) is { } tag ? TagOfUser(tag) : null;

    /// <summary>Returns a start time as the index has it.</summary>
    internal static long SortKeyOf(DateTimeOffset startedAt) => Math.Max(startedAt.UtcTicks, StartQuery.Unknown + 1);

    /// <summary>Returns the kinds in which the caller can see sagas, in order; null if all do.</summary>
    /// <param name="store">The store.</param>
    /// <param name="classes">The names of the saga classes. One can be that of an earlier job.</param>
    /// <param name="viewer">The <see cref="ViewerOf"/> the list.</param>
    /// <param name="cancellationToken">Ends the reads.</param>
    internal static async Task<List<string>?> FindSagaKindsAsync(
        StoreListings store, IEnumerable<string> classes, string? viewer, CancellationToken cancellationToken)
    {
        var firsts = await FindFirstRowsAsync(store, viewer, cancellationToken);
        var ofClasses = classes.Select(SagaKeys.Kind).ToHashSet();
        var ofSagas = firsts.FindAll(first => IsSaga(first) || ofClasses.Contains(first.Key.Kind));
        return ofSagas.Count == firsts.Count ? null : ofSagas.ConvertAll(first => first.Key.Kind);
    }

    /// <summary>Returns the first row of each kind, or the first with a tag, in the order of the kinds.</summary>
    internal static async Task<List<StoredRecord>> FindFirstRowsAsync(StoreListings store, string? tag, CancellationToken cancellationToken)
    {
        List<StoredRecord> rows = [];
        var query = Everything with { Tag = tag, Limit = 1, EmptiesUndecryptable = true };
        while (await store.AskAsync(one => one.PageAsync(query, cancellationToken)) is { Records: [var first, ..] })
        {
            rows.Add(first);
            query = query with { After = RecordKey.Create(first.Key.Kind, LastKey) };
        }

        return rows;
    }
}

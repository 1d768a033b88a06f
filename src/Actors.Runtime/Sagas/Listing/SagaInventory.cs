using System.Collections.Immutable;
using System.Text.Json;
using Actors.Attempts;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// One count of the unfinished sagas by the class that they need. No index has the hash of their steps, so it reads their rows, slowly.
/// It wakes no saga. Use it only on a grain's scheduler.
/// </summary>
internal sealed class SagaInventory(StoreListings store, SagaCatalog catalog, BacklogCounts backlog, TimeProvider time)
{
    private const int FirstPageSize = 100;
    private const int ProbedVersionsMax = 10;

    // At most 2,000 rows a second.
    private static readonly TimeSpan PagePause = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<Part, SagasOfClass> _scanned = [];
    private readonly Dictionary<Part, SagasOfClass> _probed = [];
    private readonly Dictionary<SagaVersion, bool> _isDocument = [];
    private readonly TaskCompletionSource _sampled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when some sagas of every definition and status were read, or the count has failed.</summary>
    internal Task Sampled => _sampled.Task;

    internal bool IsComplete { get; private set; }

    internal long Rows { get; private set; }

    /// <summary>What was found so far. Sagas of a definition in JSON that this build can read need no class.</summary>
    internal ImmutableArray<SagasOfClass> Found
    {
        get
        {
            // A probe and the scan can have read the same sagas.
            var counts = IsComplete ? _scanned : _scanned.Concat(_probed);
            var parts = counts.GroupBy(count => count.Key, count => count.Value).Select(part => part.MaxBy(sagas => sagas.Count)!);
            return [.. parts.GroupBy(sagas => sagas.Class).Select(all => all.First() with { Count = all.Sum(sagas => sagas.Count) })];
        }
    }

    /// <param name="classes">The classes that some silo has.</param>
    /// <param name="cancellationToken">Ends the count.</param>
    internal async Task CountAsync(IReadOnlySet<SagaVersion> classes, CancellationToken cancellationToken)
    {
        Queue<RecordQuery> rest = [];
        try
        {
            foreach (var group in await backlog.CountAsync(SagaSearch.NamesOf(SagaSearch.Unfinished)))
            {
                var query = new RecordQuery
                {
                    Kind = group.Kind,
                    Status = group.Status,
                    Limit = FirstPageSize,
                    BytesMax = RecordPage.BytesMax,
                    EmptiesUndecryptable = true,
                };
                if (await ReadAsync(query, _scanned, cancellationToken) is { } next) rest.Enqueue(next);
            }

            foreach (var probe in rest.SelectMany(query => ProbesOf(query, classes))) await ReadAsync(probe, _probed, cancellationToken);
            IsComplete = rest.Count == 0;
        }
        finally
        {
            _sampled.SetResult();
        }

        while (rest.TryDequeue(out var query))
        {
            await Task.Delay(PagePause, time, cancellationToken);
            if (await ReadAsync(query, _scanned, cancellationToken) is { } next) rest.Enqueue(next);
        }

        IsComplete = true;
    }

    /// <summary>
    /// The last sagas of a removed version can hide among a million others. Their tag finds them at once, so the latest missing versions
    /// are looked up, and the next one, which a rollback removes.
    /// </summary>
    private static IEnumerable<RecordQuery> ProbesOf(RecordQuery query, IReadOnlySet<SagaVersion> classes)
    {
        var versions = classes.Where(one => SagaKeys.Kind(one.Definition) == query.Kind).Select(one => one.Number).ToList();
        if (versions.Count == 0) return [];

        return Enumerable.Range(-1, ProbedVersionsMax)
            .Select(age => versions.Max() - age)
            .Where(version => version >= 1 && !versions.Contains(version))
            .Select(version => query with { Tag = SagaFacets.TagOfVersion(version), After = null, Limit = FirstPageSize });
    }

    /// <summary>Counts one page. Returns the query of the next one, or null.</summary>
    private async Task<RecordQuery?> ReadAsync(
        RecordQuery query, Dictionary<Part, SagasOfClass> counts, CancellationToken cancellationToken)
    {
        var page = await store.AskAsync(one => one.PageAsync(query, cancellationToken));
        Rows += page.Records.Count;
        foreach (var row in page.Records)
        {
            if (VersionOf(row) is not { } version || await IsDocumentAsync(version, cancellationToken)) continue;
            var part = new Part(version, row.Status);
            var before = counts.GetValueOrDefault(part) ?? new SagasOfClass(version, Count: 0, row.Key.Key);
            counts[part] = before with { Count = before.Count + 1 };
        }

        return page.HasMore ? query with { After = page.Records[^1].Key, Limit = RecordQuery.LimitMax } : null;
    }

    private async ValueTask<bool> IsDocumentAsync(SagaVersion version, CancellationToken cancellationToken)
    {
        if (_isDocument.TryGetValue(version, out var known)) return known;
        return _isDocument[version] = await catalog.FindAsync(version, cancellationToken) is not null;
    }

    /// <summary>A row that cannot be read is another fault, and must not hide the other sagas.</summary>
    private static SagaVersion? VersionOf(StoredRecord row)
    {
        try
        {
            return WorkRows.IsSaga(row) ? SagaVersion.Of(SagaState.Type.Read(row)) : null;
        }
        catch (Exception exception) when (exception is JsonException or RecordFaultException)
        {
            return null;
        }
    }

    private readonly record struct Part(SagaVersion Class, string Status);
}

/// <summary>The unfinished sagas that need one class.</summary>
/// <param name="Class">The definition, its version, and the hash of its steps.</param>
/// <param name="Count">Their number.</param>
/// <param name="Id">The id of one of them.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagasOfClass")]
internal sealed record SagasOfClass([property: Id(0)] SagaVersion Class, [property: Id(1)] long Count, [property: Id(2)] string Id);

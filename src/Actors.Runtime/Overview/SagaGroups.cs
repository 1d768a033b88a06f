using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Overview;

/// <summary>
/// Groups unfinished sagas and jobs by what is wrong with them. No index has their errors, so it reads their rows. Use it only on a grain's
/// scheduler.
/// </summary>
internal sealed class SagaGroups(StoreListings store, TimeProvider time)
{
    /// <summary>Every call reads this many rows of each definition and status.</summary>
    private const int SampleMax = 100;

    /// <summary>If there are more, this many are read, but seldom. Healthy sagas can fill the sample.</summary>
    private const int ReadMax = 10_000;

    // The longer reading takes about a hundredth of the time.
    private const int Pause = 100;

    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    private Dictionary<(string Kind, string Status), SharedReading<Groups>> _large = [];

    /// <summary>A paused saga keeps its last error, but nothing is retried. So it is in no group.</summary>
    internal async Task<List<SagaProblem>> FindProblemsAsync(IEnumerable<StatusCount> counts)
    {
        List<SagaProblem> problems = [];
        Dictionary<(string Kind, string Status), SharedReading<Groups>> large = [];

        // One after the other, so that only one page of states is in memory.
        foreach (var (kind, status, count) in counts.Where(some => !SagaFacets.IsFinal(some.Status) && !IsPaused(some)))
        {
            var groups = await GroupAsync(Scan(kind, status, SampleMax), SampleMax);
            if (groups.Read < count)
            {
                var reading = _large.GetValueOrDefault((kind, status)) ?? new(() => ReadManyAsync(kind, status), AgeOf, time);
                large[(kind, status)] = reading;

                // The sample is newer, so it can have the first errors.
                var many = await reading.GetAsync(CancellationToken.None);
                if (many.Problems.Count > 0) groups = many;
            }

            var hasMore = groups.IsCutOff && groups.Read < count;
            problems.AddRange(groups.Problems.Select(problem => problem with { HasMore = hasMore }));
        }

        _large = large;
        return problems;
    }

    internal async Task<List<PausedSagas>> FindPausedAsync(IEnumerable<StatusCount> counts)
    {
        List<PausedSagas> paused = [];
        foreach (var sagas in counts.Where(IsPaused))
        {
            if (await Scan(sagas.Kind, sagas.Status, limit: 1).FirstOrDefaultAsync() is not { } first) continue;
            paused.Add(new PausedSagas(first.Definition, first.Id, sagas.Count, IsJob: first.JobStatus is not null));
        }

        return paused;
    }

    private static bool IsPaused(StatusCount sagas) => sagas.Status == WireNames.Of(SagaStatus.Paused);

    private static TimeSpan AgeOf(TimeSpan took) => TimeSpan.FromTicks(Math.Min(took.Ticks * Pause, AgeMax.Ticks));

    private static SagaProblem GroupOf(SagaDescription saga, int count) => new()
    {
        Definition = saga.Definition,
        Status = saga.Status,
        Step = saga.Step,
        Direction = saga.Direction,
        Error = saga.Error!,
        Count = count,
        HasMore = false,
        Id = saga.Id,
        Since = saga.UpdatedAt,
        IsJob = saga.JobStatus is not null,
    };

    /// <summary>Jobs that wait for their time can be any number. An index finds the retrying ones among them.</summary>
    private async Task<Groups> ReadManyAsync(string kind, string status)
    {
        var groups = await GroupAsync(Scan(kind, status, ReadMax), ReadMax);
        if (!groups.IsCutOff) return groups;

        var retrying = await GroupAsync(Scan(kind, status, ReadMax, JobIndex.TagOf(JobStatus.Retrying)), ReadMax);
        var others = groups.Problems.Where(problem => !retrying.Problems.Exists(one => one.Error.Code == problem.Error.Code));
        return groups with { Problems = [.. retrying.Problems, .. others] };
    }

    private static async Task<Groups> GroupAsync(IAsyncEnumerable<SagaDescription> sagas, int limit)
    {
        var read = 0;
        Dictionary<(string? Step, SagaDirection Direction, string Code, bool IsJob), SagaProblem> groups = [];
        await foreach (var saga in sagas)
        {
            read++;
            if (saga.Error is not { } error) continue;

            var key = (saga.Step, saga.Direction, error.Code, saga.JobStatus is not null);
            var group = groups.GetValueOrDefault(key);
            var count = (group?.Count ?? 0) + 1;
            var isOldest = group is null || saga.UpdatedAt < group.Since;
            groups[key] = isOldest ? GroupOf(saga, count) : group! with { Count = count };
        }

        return new Groups([.. groups.Values], read, IsCutOff: read == limit);
    }

    private IAsyncEnumerable<SagaDescription> Scan(string kind, string status, int limit, string? tag = null)
    {
        var query = new RecordQuery { Kind = kind, Status = status, Tag = tag, Limit = Math.Min(limit, RecordQuery.LimitMax) };
        var rows = RecordScans.ByKey(store, query, CancellationToken.None).Take(limit);
        return rows.Select(row => SagaDescriptions.Of(row.Key.Key, SagaState.Type.Read(row)));
    }

    private sealed record Groups(List<SagaProblem> Problems, int Read, bool IsCutOff);
}

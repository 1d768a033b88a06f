using Actors.Attempts;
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
        foreach (var (kind, status, count) in counts.Where(some => WorkStatuses.Unfinished.Contains(some.Status) && !IsPaused(some)))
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
            paused.Add(new PausedSagas(first.Definition, first.Id, sagas.Count));
        }

        return paused;
    }

    private static bool IsPaused(StatusCount sagas) => sagas.Status == WireNames.Of(SagaStatus.Paused);

    private static TimeSpan AgeOf(TimeSpan took) => TimeSpan.FromTicks(Math.Min(took.Ticks * Pause, AgeMax.Ticks));

    private static SagaProblem GroupOf(Sample saga, int count) => new()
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
        IsJob = saga.IsJob,
    };

    private static Sample Read(StoredRecord row)
    {
        if (WorkRows.IsSaga(row))
        {
            var saga = SagaDescriptions.Of(row.Key.Key, SagaState.Type.Read(row));
            return new Sample(saga.Definition, saga.Id, saga.Status, saga.Error, saga.UpdatedAt, saga.Step, saga.Direction, IsJob: false);
        }

        var (name, job) = (JobRules.NameOf(row.Key.Kind), JobState.Type.Read(row));
        var error = JobDescriptions.ErrorOf(job) is { } own ? new SagaError(JobRules.Step, own.Code, own.Detail) : null;
        var status = JobFacets.SharedStatusOf(job);
        return new Sample(name, row.Key.Key, status, error, job.ChangedAt, JobRules.Step, SagaDirection.Forward, IsJob: true);
    }

    private Task<Groups> ReadManyAsync(string kind, string status) => GroupAsync(Scan(kind, status, ReadMax), ReadMax);

    private static async Task<Groups> GroupAsync(IAsyncEnumerable<Sample> sagas, int limit)
    {
        var read = 0;
        Dictionary<(string? Step, SagaDirection Direction, string Code, bool IsJob), SagaProblem> groups = [];
        await foreach (var saga in sagas)
        {
            read++;
            if (saga.Error is not { } error) continue;

            var key = (saga.Step, saga.Direction, error.Code, saga.IsJob);
            var group = groups.GetValueOrDefault(key);
            var count = (group?.Count ?? 0) + 1;
            var isOldest = group is null || saga.UpdatedAt < group.Since;
            groups[key] = isOldest ? GroupOf(saga, count) : group! with { Count = count };
        }

        return new Groups([.. groups.Values], read, IsCutOff: read == limit);
    }

    private IAsyncEnumerable<Sample> Scan(string kind, string status, int limit)
    {
        var query = new RecordQuery { Kind = kind, Status = status, Limit = Math.Min(limit, RecordQuery.LimitMax) };
        return RecordScans.ByKey(store, query, CancellationToken.None).Take(limit).ReadEach(store, Read);
    }

    /// <summary>What a group takes from one of its sagas or jobs.</summary>
    private sealed record Sample(
        string Definition,
        string Id,
        SagaStatus Status,
        SagaError? Error,
        DateTimeOffset UpdatedAt,
        string? Step,
        SagaDirection Direction,
        bool IsJob);

    private sealed record Groups(List<SagaProblem> Problems, int Read, bool IsCutOff);
}

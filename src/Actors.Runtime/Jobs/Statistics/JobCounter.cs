using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Jobs;

/// <summary>Counts the unfinished jobs of each class in the indexes of the store. Jobs that have ended cost nothing.</summary>
internal sealed class JobCounter(StoreListings store, JobClasses classes, JobSilos silos)
{
    internal async Task<List<JobStatistics>> CountAsync()
    {
        var hasLegacyRows = await LegacyJobs.AnyAsync(store, CancellationToken.None);
        List<JobStatistics> all = [];
        foreach (var name in await FindNamesAsync(await FindPausedAsync()))
        {
            var jobs = new JobStatistics
            {
                Name = name,
                Running = await CountAsync(name, JobStatus.Running, hasLegacyRows),
                Retrying = await CountAsync(name, JobStatus.Retrying, hasLegacyRows),
                Failed = await CountAsync(name, JobStatus.Failed, hasLegacyRows),
                Age = (await ReadAgesAsync([name]))[0],
            };

            // A row of an earlier release gets its place with its conversion.
            var unplaced = hasLegacyRows
                ? await LegacyJobs.CountAsync(store, QueryOf(name), JobStatus.Scheduled, CancellationToken.None)
                : 0;
            var (ready, later) = await CountQueueAsync(name);
            all.Add(jobs with { Waiting = ready + unplaced, Later = later });
        }

        return all;
    }

    /// <summary>Reads one entry of each class in each database.</summary>
    internal async Task<ImmutableDictionary<string, TimeSpan>> ReadAgesAsync()
    {
        var paused = await FindPausedAsync();
        var names = await FindNamesAsync(paused);
        var ages = await ReadAgesAsync(names);

        // An operator wants the jobs of a paused class to wait.
        return names.Zip(ages).ToImmutableDictionary(one => one.First, one => paused.Contains(one.First) ? default : one.Second ?? default);
    }

    /// <summary>Returns the unfinished jobs whose class no silo has, by name.</summary>
    internal async Task<List<StrandedSagas>> FindStrandedAsync(BacklogCounts counts)
    {
        List<StrandedSagas> stranded = [];
        foreach (var kind in await JobSearch.FindKindsAsync(store, CancellationToken.None))
        {
            var name = JobRules.NameOf(kind);
            if (!await silos.IsMissingAsync(name, CancellationToken.None)) continue;

            var query = new RecordQuery { Kind = kind, Limit = 1, EmptiesUndecryptable = true };
            var statuses = JobFacets.NamesOf(JobFacets.Unfinished);
            if (await RecordScans.ByKey(store, query, statuses, after: null, CancellationToken.None).FirstOrDefaultAsync() is not { } first)
            {
                continue;
            }

            long count = 0;
            foreach (var status in statuses) count += await counts.CountAsync(new RecordQuery { Kind = kind, Status = status });
            stranded.Add(Stranded(name, count, first.Key.Key));
        }

        return stranded;
    }

    private static StrandedSagas Stranded(string name, long count, string id) => new()
    {
        Definition = name,
        Version = 1,
        Code = SagaErrorCodes.DefinitionMissing,
        Remedy = "Deploy a build that registers the job's class, or cancel these jobs.",
        IsJob = true,
        Count = count,
        HasMore = false,
        Id = id,
    };

    private static RecordQuery QueryOf(string name) => new() { Kind = JobRules.KindOf(name) };

    private async Task<HashSet<string>> FindPausedAsync()
        => [.. (await JobPauseIndexGrain.ReadAllAsync(store, CancellationToken.None)).Select(pause => pause.Name)];

    private async Task<List<string>> FindNamesAsync(IEnumerable<string> paused)
    {
        var kinds = await JobSearch.FindKindsAsync(store, CancellationToken.None);
        return [.. kinds.Select(JobRules.NameOf).Union(classes.Names).Union(paused).Order(StringComparer.Ordinal)];
    }

    private async Task<long> CountAsync(string name, JobStatus status, bool hasLegacyRows)
    {
        var legacy = hasLegacyRows ? await LegacyJobs.CountAsync(store, QueryOf(name), status, CancellationToken.None) : 0;
        var query = QueryOf(name) with { Status = JobFacets.NameOf(status) };
        return legacy + await store.AskAsync(one => one.CountAsync(query, CancellationToken.None));
    }

    private async Task<(long Ready, long Later)> CountQueueAsync(string name)
    {
        long ready = 0, later = 0;
        foreach (var database in store.Queue.Owners)
        {
            var counts = await store.AskAsync(one => one.Queue.CountAsync(database, JobRules.KindOf(name), CancellationToken.None));
            (ready, later) = (ready + counts.Ready, later + counts.Later);
        }

        return (ready, later);
    }

    /// <summary>
    /// Returns how long the oldest job of each class has been due, or null. A database that is down fails it, since it may have the oldest.
    /// </summary>
    private async Task<TimeSpan?[]> ReadAgesAsync(List<string> names)
    {
        var ages = new TimeSpan?[names.Count];
        var scans = names.ConvertAll(name => new QueueScan(JobRules.KindOf(name), Limit: 1));
        foreach (var database in names.Count == 0 ? [] : store.Queue.Owners)
        {
            var answer = await store.AskAsync(one => one.Queue.ScanAsync(database, scans, CancellationToken.None));
            foreach (var (index, found) in answer.Found.Index())
            {
                if (found is [var first] && !(answer.Now - first.ReadyAt < ages[index])) ages[index] = answer.Now - first.ReadyAt;
            }
        }

        return ages;
    }
}

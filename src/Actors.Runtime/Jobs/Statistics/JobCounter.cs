using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Jobs;

/// <summary>Counts the unfinished jobs of each class in the indexes of the store. Jobs that have ended cost nothing.</summary>
internal sealed class JobCounter(StoreListings store, SagaRegistry registry)
{
    internal async Task<List<JobStatistics>> CountAsync()
    {
        var names = await FindNamesAsync(await FindPausedAsync());
        List<JobStatistics> classes = [];
        foreach (var name in names)
        {
            var jobs = new JobStatistics
            {
                Name = name,
                Running = await CountAsync(name, JobStatus.Running),
                Retrying = await CountAsync(name, JobStatus.Retrying),
                Failed = await CountAsync(name, JobStatus.Failed),
            };

            // Jobs that are enqueued after this reading of the clock count as later. So those are counted right after it.
            var fronts = await ReadFrontsAsync([name]);
            if (fronts is null) classes.Add(jobs with { Waiting = await CountAsync(name, JobStatus.Scheduled) });
            else classes.Add(await AddQueueAsync(jobs, fronts[name]));
        }

        return classes;
    }

    /// <summary>Reads one entry of each class in each database. Without a queue to scan, no age is known.</summary>
    internal async Task<ImmutableDictionary<string, TimeSpan>> ReadAgesAsync()
    {
        var paused = await FindPausedAsync();
        var names = await FindNamesAsync(paused);
        if (await ReadFrontsAsync(names) is not { } fronts) return ImmutableDictionary<string, TimeSpan>.Empty;
        return names.ToImmutableDictionary(name => name, AlarmingAgeOf);

        // An operator wants the jobs of a paused class to wait.
        TimeSpan AlarmingAgeOf(string name) => paused.Contains(name) ? TimeSpan.Zero : AgeOf(fronts[name]) ?? TimeSpan.Zero;
    }

    private static TimeSpan? AgeOf(IEnumerable<Front> fronts)
        => fronts.Where(front => front.Job.IsDue).Max(front => (TimeSpan?)(front.Now - front.Job.At));

    private async Task<HashSet<string>> FindPausedAsync()
        => [.. (await JobPauseIndexGrain.ReadAllAsync(store, CancellationToken.None)).Select(pause => pause.Name)];

    private async Task<List<string>> FindNamesAsync(IEnumerable<string> paused)
    {
        var kinds = await JobIndex.FindJobKindsAsync(store, CancellationToken.None);
        var stored = kinds.Select(kind => kind[SagaKeys.KindPrefix.Length..]);
        return [.. stored.Union(registry.Jobs.Names).Union(paused).Order(StringComparer.Ordinal)];
    }

    private Task<long> CountAsync(string name, JobStatus status)
        => JobIndex.CountAsync(store, new RecordQuery { Kind = SagaKeys.Kind(name) }, status, CancellationToken.None);

    /// <summary>Returns null if the store cannot scan the queue. A database that is down fails it, since it may have the oldest.</summary>
    private async Task<ILookup<string, Front>?> ReadFrontsAsync(List<string> names)
    {
        if (store.Entries is not { CanScan: true } entries) return null;

        var scans = names.ConvertAll(name => QueueEntries.Oldest(name, from: null, limit: 1));
        List<Front> fronts = [];
        foreach (var database in entries.Owners)
        {
            var found = await AskAsync(database, (scanner, share) => scanner.ScanAsync(scans, share, CancellationToken.None));
            foreach (var (name, first) in names.Zip(found))
            {
                fronts.AddRange(first.Select(entry => new Front(name, database, QueueEntries.ReadOldest(name, entry), entry.Now)));
            }
        }

        return fronts.ToLookup(front => front.Name);
    }

    private async Task<JobStatistics> AddQueueAsync(JobStatistics jobs, IEnumerable<Front> fronts)
    {
        long waiting = 0, later = 0;
        foreach (var front in fronts)
        {
            var (due, notDue) = QueueEntries.SplitAt(jobs.Name, front.Now);
            later += await AskAsync(front.Database, (scanner, share) => scanner.CountAsync(notDue, share, CancellationToken.None));
            waiting += await AskAsync(front.Database, (scanner, share) => scanner.CountAsync(due, share, CancellationToken.None));
        }

        return jobs with { Waiting = waiting, Later = later, Age = AgeOf(fronts) };
    }

    private Task<T> AskAsync<T>(int database, Func<IEntryScanner, UnitSet, Task<T>> scan)
        => store.AskAsync(one => one.Entries!.ScanAsync(database, scan));

    /// <summary>The first job in the queue of a class in one database, with that database's clock.</summary>
    private sealed record Front(string Name, int Database, QueuedJob Job, DateTimeOffset Now);
}

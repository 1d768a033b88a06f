using Actors.Records;
using Actors.Storage;
using Actors.Storage.Queries;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Reads the front of the queue from all databases that answer. Use it only on the scheduler of the queue's grain.</summary>
internal sealed partial class QueueReader(StoreListings store, ILogger logger)
{
    private const int PageMax = 5_000;

    private static readonly TimeProvider Time = TimeProvider.System;

    /// <summary>How long one of several databases may take, and how long it is left out after a failure.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>How long a backlog is read from its last front. PostgreSQL walks over the removed entries until a vacuum.</summary>
    private static readonly TimeSpan FrontKept = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, (DateTimeOffset At, long FoundAt)> _fronts = [];
    private readonly Dictionary<int, Task> _failing = [];

    /// <summary>Returns the oldest jobs of each class whose time has come.</summary>
    internal async Task<List<QueuePage>> ReadOldestAsync(List<(JobDemand Demand, int Limit)> classes, CancellationToken cancellationToken)
    {
        var fronts = classes.ConvertAll(one => FrontOf(one.Demand.Name));
        List<EntryScan> scans =
            [.. classes.Select((one, i) => QueueEntries.Oldest(one.Demand.Name, fronts[i], Math.Min(one.Limit, PageMax)))];
        var parts = await AskAllAsync((scanner, share) => scanner.ScanAsync(scans, share, cancellationToken));

        List<QueuePage> pages = [];
        foreach (var (index, (demand, _)) in classes.Index())
        {
            var found = parts.SelectMany(part => part[index]).Select(entry => QueueEntries.ReadOldest(demand.Name, entry));
            List<QueuedJob> jobs = [.. found.Where(job => job.IsDue).OrderBy(job => job.At).Take(scans[index].Limit)];
            var page = new QueuePage(jobs, HasMore: jobs.Count == scans[index].Limit, MayLackOlder: fronts[index] is not null);
            NoteFront(demand, page);
            pages.Add(page);
        }

        return pages;
    }

    /// <summary>Returns the answer of each database that has answered.</summary>
    internal async Task<List<T>> AskAllAsync<T>(Func<IEntryScanner, UnitSet, Task<T>> scan)
        where T : class
    {
        var entries = store.Entries;
        List<int> owners = [.. entries.Owners];
        if (owners is [var only]) return [await store.AskAsync(_ => entries.ScanAsync(only, scan))];

        var sound = owners.Where(database => _failing.GetValueOrDefault(database) is not { IsCompleted: false });
        var answers = await Task.WhenAll(sound.Select(database => TryAsync(database, entries.ScanAsync(database, scan))));
        return [.. answers.OfType<T>()];
    }

    private DateTimeOffset? FrontOf(string name)
        => _fronts.TryGetValue(name, out var front) && Time.GetElapsedTime(front.FoundAt) < FrontKept ? front.At : null;

    private void NoteFront(JobDemand demand, QueuePage page)
    {
        // A job that has got its lock comes back before the front, and others wait for it.
        if (!page.HasMore || demand.HoldPermits is not null) _fronts.Remove(demand.Name);
        else if (!page.MayLackOlder) _fronts[demand.Name] = (page.Jobs[0].At, Time.GetTimestamp());
    }

    private async Task<T?> TryAsync<T>(int database, Task<T> scanning)
        where T : class
    {
        try
        {
            return await scanning.WaitAsync(Patience, Time);
        }
        catch (Exception exception)
        {
            if (exception is not LayoutChangedException) LogLeftOut(database + 1, exception.Message);
            _failing[database] = RestAsync(scanning);
            return null;
        }

        static async Task RestAsync(Task scanning)
        {
            await scanning.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(Patience, Time).ConfigureAwait(false);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The jobs in database {Database} wait, because it has not answered: {Fault}")]
    private partial void LogLeftOut(int database, string fault);
}

/// <summary>The oldest jobs of a class whose time has come.</summary>
/// <param name="Jobs">The jobs, in order.</param>
/// <param name="HasMore">Whether more may follow.</param>
/// <param name="MayLackOlder">Whether the page begins at the last front, so that a job which was put back since is missing.</param>
internal sealed record QueuePage(List<QueuedJob> Jobs, bool HasMore, bool MayLackOlder);

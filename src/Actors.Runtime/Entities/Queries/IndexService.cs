using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Queries;

/// <summary>Builds, repairs and removes indexes in the background. Every silo does this for every database.</summary>
internal sealed partial class IndexService(
    StoreListings listings, StoreRecords store, IndexCatalog catalog, TimeProvider time, ILogger<IndexService> logger)
    : PeriodicService("maintain the indexes", Pauses, logger), IEarlyService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LogPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StartDelayMax = TimeSpan.FromSeconds(5);

    // The pauses are real time, so that a test's clock need not move for an index to be built.
    private static readonly TimeProvider Pauses = TimeProvider.System;

    private readonly TaskCompletionSource[] _firstRounds =
        [.. listings.Entries.Databases.Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously))];

    private int _starts;

    /// <summary>Waits for the first steps, so that a small store has its indexes when its silo is ready.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _starts) == 1) await base.StartAsync(cancellationToken);
        if (catalog.Indexed.Count == 0) return;
        await Task.WhenAll(_firstRounds.Select(round => round.Task)).WaitAsync(StartDelayMax, Pauses, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => Task.WhenAll(Enumerable.Range(0, _firstRounds.Length).Select(database => RunAsync(database, stoppingToken)));

    private Task RunAsync(int number, CancellationToken stopping)
    {
        var jobs = JobsOf(number);
        return RepeatAsync(_ => WorkOffAsync(), Period, stopping);

        async Task WorkOffAsync()
        {
            for (var hasMore = true; hasMore;)
            {
                var started = Pauses.GetTimestamp();
                hasMore = false;
                foreach (var job in jobs) hasMore |= await StepAsync(job, stopping);
                _firstRounds[number].TrySetResult();

                // A build leaves at least half of the time to callers.
                if (hasMore) await Task.Delay(Pauses.GetElapsedTime(started), Pauses, stopping);
            }
        }
    }

    private List<Job> JobsOf(int number)
    {
        var database = listings.Entries.Databases[number];
        var writer = new EntryWriter(store, Logger);
        var builds = from type in catalog.Indexed
                     from index in type.Indexes
                     let builder = new IndexBuilder(database, type, index, writer, Logger)
                     select new Job($"build the index ({index.Name}) of '{type.Name}'", stopping => BuildAsync(builder, stopping));
        var samples = catalog.Indexed
            .Select(type => new Job($"check the indexes of '{type.Name}'", new IndexSample(database, type, catalog, Logger).StepAsync));
        var remover = new IndexRemover(database, catalog, writer, time);
        return [.. builds, .. samples, new Job("look for unused indexes", remover.StepAsync)];

        async Task<bool> BuildAsync(IndexBuilder builder, CancellationToken stopping)
        {
            var hasMore = await builder.StepAsync(stopping);
            catalog.SetReady(number, builder.Index, builder.IsReady);
            return hasMore;
        }
    }

    private async Task<bool> StepAsync(Job job, CancellationToken stopping)
    {
        try
        {
            return await job.Step(stopping);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            if (job.LoggedAt is { } logged && Pauses.GetElapsedTime(logged) < LogPeriod) return false;
            LogJobFailed(Logger, job.Name, exception.Message);
            job.LoggedAt = Pauses.GetTimestamp();
            return false;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Could not {Job}: {Fault}. This is tried again. "
            + "If a right in the database is missing, start one silo as the owner of the tables.")]
    private static partial void LogJobFailed(ILogger logger, string job, string fault);

    private sealed record Job(string Name, Func<CancellationToken, Task<bool>> Step)
    {
        internal long? LoggedAt { get; set; }
    }
}

using System.Diagnostics;
using Actors.Attempts;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Records;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Upgrades;

/// <summary>Converts the rows of <see cref="LegacyJobs"/> in the background, once for the cluster.</summary>
[Alias("Actors.Upgrades.IJobConversionGrain")]
internal interface IJobConversionGrain : IGrainWithStringKey
{
    /// <summary>Begins the conversion unless it runs. Returns whether a whole pass has ended.</summary>
    [Alias("Continue")]
    Task<bool> ContinueAsync(CancellationToken cancellationToken);
}

/// <summary>Each conversion is the job's own compare-and-set, so a second activation would only do some twice.</summary>
[Reentrant, GrainType("job-conversion")]
internal sealed partial class JobConversionGrain(
    StoreListings store,
    JobCommands jobs,
    SiloEnding ending,
    [FromKeyedServices(Clocks.Real)] TimeProvider realTime,
    ILogger<JobConversionGrain> logger)
    : Grain, IJobConversionGrain
{
    private const int BatchSize = 200;

    private Task<bool>? _pass;

    public async Task<bool> ContinueAsync(CancellationToken cancellationToken)
    {
        if (_pass is { IsCompleted: false }) return false;

        // The next caller can have started on a store that was restored meanwhile.
        var ended = _pass;
        _pass = null;
        if (ended is not null && await ended) return true;
        _pass ??= ConvertAllAsync();
        return false;
    }

    /// <summary>Returns false if the pass was interrupted.</summary>
    private async Task<bool> ConvertAllAsync()
    {
        Traces.Leave();
        try
        {
            var kinds = await WorkRows.FindFirstRowsAsync(store, LegacyJobs.Tag, ending.Begun);
            foreach (var status in LegacyJobs.Statuses)
            {
                // The classes take turns, so that the backlog of one does not delay the others.
                var pages = kinds.ConvertAll(first => FirstPage(first.Key.Kind, status));
                for (var left = new Queue<RecordQuery>(pages); left.TryDequeue(out var page);)
                {
                    if (store.IsPaused) return false;
                    if (await ConvertAsync(page) is { } next) left.Enqueue(next);
                }
            }

            return true;
        }
        catch (Exception exception)
        {
            if (!ending.Begun.IsCancellationRequested) LogInterrupted(exception);
            return false;
        }
    }

    private static RecordQuery FirstPage(string kind, string status)
        => new() { Kind = kind, Status = status, Limit = BatchSize, BytesMax = RecordPage.BytesMax, EmptiesUndecryptable = true };

    /// <summary>Converts one page, and leaves callers a third of the time. Returns the query of the next page, or null.</summary>
    private async Task<RecordQuery?> ConvertAsync(RecordQuery query)
    {
        var started = realTime.GetTimestamp();
        var page = await store.AskAsync(one => one.PageAsync(query, ending.Begun));
        await Task.WhenAll(page.Records.Where(WorkRows.IsJob).Select(ConvertOneAsync));

        await Task.Delay(realTime.GetElapsedTime(started) / 2, realTime, ending.Begun);
        return page.HasMore ? query with { After = page.Records[^1].Key } : null;
    }

    /// <summary>A row that cannot be read or written must not stop the others. The pass at the next start tries it again.</summary>
    private async Task ConvertOneAsync(StoredRecord row)
    {
        if (store.ReadOrSkip(JobState.Type, row) is null) return;
        try
        {
            await jobs.RewriteAsync(row.Key);
        }
        catch (RecordFaultException fault) when (fault.IsPermanent || fault.Cause is UnreachableException)
        {
            store.Note(row, fault);
        }
        catch (Exception exception) when (exception is not (RecordFaultException or OutOfMemoryException))
        {
            store.Note(row, RecordFaults.Damaged(row.Key, exception));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The conversion of the jobs of an earlier release was interrupted. Retrying.")]
    private partial void LogInterrupted(Exception exception);
}

/// <summary>Keeps the conversion going while rows are left. Every silo does that, so it goes on after the loss of one.</summary>
internal sealed class JobConversionService(
    StoreListings store,
    IGrainFactory grains,
    [FromKeyedServices(Clocks.Real)] TimeProvider realTime,
    ILogger<JobConversionService> logger)
    : PeriodicService("convert the jobs of an earlier release", realTime, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private bool _isDone;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!_isDone && !stoppingToken.IsCancellationRequested)
        {
            await TryAsync(ContinueAsync, stoppingToken).ConfigureAwait(false);
            if (!_isDone) await Task.Delay(Period, Time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ContinueAsync(CancellationToken stopping)
    {
        if (store.IsPaused) return;
        _isDone = !await LegacyJobs.AnyAsync(store, stopping).ConfigureAwait(false)
            || await grains.GetGrain<IJobConversionGrain>("0").ContinueAsync(stopping).ConfigureAwait(false);
    }
}

using System.Collections.Concurrent;
using Actors.Records;
using Actors.Sagas;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;

namespace Actors.Jobs;

/// <summary>Wakes the jobs that this silo has pulled, on this silo. The grain's take-over claims the ticket.</summary>
internal sealed partial class JobStarter(JobRoom room, IGrainFactory grains, ILocalSiloDetails local, ILogger<JobStarter> logger)
{
    // An activation on another silo moves here after the first call.
    private const int CallsMax = 4;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(20);

    /// <summary>How long the queue passes over a job that could not be started, so that it does not stop those behind it.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<TakenJob, long> _resting = [];
    private readonly ConcurrentDictionary<Task, bool> _starting = [];

    internal void Start(JobTicket ticket, CancellationToken stopping) => _ = TrackAsync(StartAsync(ticket, stopping));

    /// <summary>Completes when the starts that are under way have ended.</summary>
    internal Task WhenIdleAsync() => Task.WhenAll(_starting.Keys);

    internal IEnumerable<TakenJob> ListResting()
    {
        foreach (var (job, since) in _resting)
        {
            if (TimeProvider.System.GetElapsedTime(since) < Rest) yield return job;
            else _resting.TryRemove(job, out _);
        }
    }

    private async Task TrackAsync(Task starting)
    {
        _starting[starting] = true;
        await starting.ConfigureAwait(false);
        _starting.TryRemove(starting, out _);
    }

    private async Task StartAsync(JobTicket ticket, CancellationToken stopping)
    {
        var job = ticket.Job;
        try
        {
            RequestContext.Set(IPlacementDirector.PlacementHintKey, local.SiloAddress);
            var grain = grains.GetRecordGrain<IRecordGrain>(SagaKeys.Kind(job.Name), job.Id);
            for (var call = 0; call < CallsMax && ticket.Stage == TicketStage.Reserved; call++)
            {
                if (call > 0) await Task.Delay(FirstPause * call * call, TimeProvider.System, stopping).ConfigureAwait(false);
                await grain.WakeAsync(stopping).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            // An overloaded silo says so itself.
            var isExpected = stopping.IsCancellationRequested || exception is RecordFaultException { Code: ActorsErrorCode.Overloaded };
            if (!isExpected) LogNotStarted(exception, job.Name, job.Id);
        }

        if (ticket.Stage is TicketStage.Claimed or TicketStage.Closed) return;
        _resting[job with { Lock = null }] = TimeProvider.System.GetTimestamp();
        room.Revoke(ticket);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not start the job '{Job}/{JobId}'. It stays in the queue.")]
    private partial void LogNotStarted(Exception exception, string job, string jobId);
}

using Actors.Attempts;
using Actors.Hosting;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Asks locks for the Holds of jobs, and releases them. Use it only on the <see cref="JobLoop"/>.</summary>
internal sealed partial class JobHolds(
    IGrainFactory grains, StoreRecords store, [FromKeyedServices(Clocks.Real)] TimeProvider realTime, ILogger<JobHolds> logger)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly LogThrottle _askWarnings = new(realTime);
    private readonly LogThrottle _releaseWarnings = new(realTime);

    /// <summary>Sends a request that is in the job's row. Returns null if the job has the lock, and else why it cannot begin.</summary>
    internal async Task<AttemptOutcome?> AcquireAsync(string name, LockClaim hold)
    {
        var asked = realTime.GetTimestamp();
        try
        {
            return await LockOf(hold).ClaimAsync(hold, CancellationToken.None).WaitAsync(Patience, realTime) switch
            {
                ClaimReply.Granted => null,
                ClaimReply.Refused(var refusal) => new AttemptOutcome.HeldBack(MethodErrors.Cut(refusal.Detail)),
                _ => AttemptOutcome.InLine.Instance,
            };
        }
        catch (Exception exception)
        {
            if (_askWarnings.TryPass()) LogUnanswered(name, hold.Lock, exception.Message);

            // The lock may have granted the request, so the job sends the same one again. Other locks get the time that it has taken.
            var reason = $"The lock '{hold.Lock}' did not answer. {MethodErrors.DetailOf(exception)}";
            return new AttemptOutcome.HeldBack(MethodErrors.Cut(reason)) { KeepsHold = true, Pause = realTime.GetElapsedTime(asked) };
        }
    }

    /// <summary>Withdraws the requests that a durable state has given up. It never throws: the row is due while any is left.</summary>
    internal async Task ReleaseAsync(JobCell cell, JobState? job)
    {
        if (job?.Releases is not { } owed || store.IsPaused) return;

        // Locks are shared, and their history names the job.
        using var none = ActorsContext.Empty.EnterScope();
        new CalledBy($"{cell.Key.Kind}/{cell.Id}").Enter();
        try
        {
            await Task.WhenAll(owed.Select(hold => LockOf(hold).WithdrawAsync(hold, CancellationToken.None)));
            await cell.WriteAsync(at => HoldMachine.NoteReleased(at, owed));
        }
        catch (Exception exception)
        {
            if (_releaseWarnings.TryPass()) LogNotReleased(exception, cell.Name, cell.Id);
        }
    }

    private IClaimedLockGrain LockOf(LockClaim hold) => grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, hold.Lock);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Jobs '{Job}' wait, because their lock '{Lock}' has not answered: {Fault}")]
    private partial void LogUnanswered(string job, string @lock, string fault);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Job '{Job}/{JobId}' could not release a lock. It tries again in a few seconds.")]
    private partial void LogNotReleased(Exception exception, string job, string jobId);
}

using Actors.Attempts;
using Actors.Jobs;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Storage;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>Finds the background work that will happen without a caller and without time passing. Test hosts wait for it.</summary>
/// <param name="silos">The services of the running silos, which share a store.</param>
internal sealed class UnfinishedWork(IReadOnlyList<IServiceProvider> silos)
{
    /// <summary>Retries that come sooner are waited for. A saga does not store shorter delays, so they look like a running step.</summary>
    private static readonly TimeSpan RetryHorizon = TimeSpan.FromSeconds(4);

    private readonly StoreListings _store = silos[0].GetRequiredService<StoreListings>();
    private readonly StoreRecords _records = silos[0].GetRequiredService<StoreRecords>();
    private readonly StoreEvents _feed = silos[0].GetRequiredService<StoreEvents>();
    private readonly TimeProvider _time = silos[0].GetRequiredService<TimeProvider>();
    private readonly SubscriptionLagReader _lag = new(silos[0].GetRequiredService<IGrainFactory>());

    /// <summary>Returns why a schedule that a silo registers is not stored yet, or null.</summary>
    internal string? FindUnstoredSchedule()
        => silos.Select(silo => silo.GetRequiredService<DeclaredSchedules>().Fault).FirstOrDefault(fault => fault is not null);

    /// <summary>Describes one piece of unfinished work. Returns null if there is none.</summary>
    /// <exception cref="InvalidOperationException">A subscription has stopped, so its work will never be done.</exception>
    internal async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        // Work can move from one kind to another between two looks. It then leaves an event, or the second round finds it.
        var before = await _feed.FeedEndAsync(cancellationToken).ConfigureAwait(false);
        var found = await LookAsync(cancellationToken).ConfigureAwait(false) ?? await LookAsync(cancellationToken).ConfigureAwait(false);
        var after = await _feed.FeedEndAsync(cancellationToken).ConfigureAwait(false);
        return found ?? (before.ToString() == after.ToString() ? null : "New events keep coming.");
    }

    private async Task<string?> LookAsync(CancellationToken cancellationToken) => FindUnstoredSchedule()
        ?? await FindDueAsync(cancellationToken).ConfigureAwait(false)
        ?? await FindRunAsync(cancellationToken).ConfigureAwait(false)
        ?? await FindGrantAsync(cancellationToken).ConfigureAwait(false)
        ?? await FindSagaAsync(cancellationToken).ConfigureAwait(false)
        ?? await FindJobAsync(cancellationToken).ConfigureAwait(false)
        ?? await FindSubscriptionAsync(cancellationToken).ConfigureAwait(false);

    private async Task<string?> FindDueAsync(CancellationToken cancellationToken)
    {
        var scans = await Task.WhenAll(_store.ScanDue(SlotRange.All, limit: 1, cancellationToken)).ConfigureAwait(false);
        return scans.SelectMany(records => records).Select(record => $"'{record.Key}' is due.").FirstOrDefault();
    }

    private async Task<string?> FindRunAsync(CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Schedule, Status = ScheduleState.Failing };
        await foreach (var record in RecordScans.ByKey(_store, query, cancellationToken).ConfigureAwait(false))
        {
            var state = ScheduleState.Type.Read(record);
            if (state.Pending is { } pending && !IsLate(pending.AttemptAt)) return $"The run '{state.Runs[0].Id}' is being retried.";
        }

        return null;
    }

    // A sweep gives such a lock the due time of a retry, while its first notification is still under way.
    private async Task<string?> FindGrantAsync(CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Lock };
        var locks = RecordScans.ByKey(_store, query, [LockState.ClaimedStatus, LockState.QueuedStatus], after: null, cancellationToken);
        await foreach (var record in locks.ConfigureAwait(false))
        {
            if (_records.HoldLeft(_records.EpochOf(record.Key)) > TimeSpan.Zero) continue;

            var grant = LockState.Type.Read(record).Holders.FirstOrDefault(lease => lease is { IsClaim: true, IsGrantNotified: false });
            if (grant is not null) return $"The lock '{record.Key.Key}' has not told '{grant.Owner}' of its grant.";
        }

        return null;
    }

    private async Task<string?> FindSagaAsync(CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = SagaKeys.KindPrefix, KindIsPrefix = true };
        var statuses = new[] { SagaStatus.Running, SagaStatus.Compensating }.Select(status => WireNames.Of(status));
        await foreach (var record in RecordScans.ByKey(_store, query, [.. statuses], after: null, cancellationToken).ConfigureAwait(false))
        {
            if (WorkRows.IsJob(record)) return $"'{record.Key}' is a job of an earlier release, which is being converted.";

            var state = SagaState.Type.Read(record);
            var saga = SagaDescriptions.Of(record.Key.Key, state);
            if (state.RetryAt is { } retry && IsLate(retry)) continue;
            if (state.AwaitsNotice()) continue;
            return $"The saga '{saga.Definition}/{saga.Id}' is at the step '{saga.Step}'. {saga.Error?.Detail}".TrimEnd();
        }

        return null;
    }

    private async Task<string?> FindJobAsync(CancellationToken cancellationToken)
    {
        var rows = RecordScans.ByKey(_store, WorkRows.Everything, JobFacets.NamesOf(JobFacets.Moving), after: null, cancellationToken);
        await foreach (var record in rows.ConfigureAwait(false))
        {
            var (name, job) = (JobRules.NameOf(record.Key.Kind), JobState.Type.Read(record));
            if (job.Claim is null && await IsBlockedAsync(name, job, cancellationToken).ConfigureAwait(false)) continue;
            return $"The job '{name}/{record.Key.Key}' is {WireNames.Of(job.Status)}. {job.Error?.Detail}".TrimEnd();
        }

        return silos.Any(silo => silo.GetRequiredService<JobRunner>().IsBusy) ? "A job releases its lock." : null;
    }

    /// <summary>Whether a job waits for its time, its class, the end of a pause or a lock. That lock's job is found by itself.</summary>
    private async Task<bool> IsBlockedAsync(string name, JobState job, CancellationToken cancellationToken)
    {
        if (job.IsInLine || IsLate(job.PlaceAt)) return true;
        if (job.AwaitsBuild && job.PlaceAt > _time.GetUtcNow()) return true;
        if (silos.All(silo => silo.GetRequiredService<JobClasses>().Find(name) is null)) return true;

        var pause = RecordKey.Create(GrainTypes.JobClass, name);
        if ((await _records.ReadAsync(pause, cancellationToken).ConfigureAwait(false)).Record is not null) return true;
        if (job is not { Hold: null, Lane: { } lane }) return false;

        var key = RecordKey.Create(GrainTypes.Lock, lane);
        if (_records.HoldLeft(_records.EpochOf(key)) > TimeSpan.Zero) return true;
        if ((await _records.ReadAsync(key, cancellationToken).ConfigureAwait(false)).Record is not { } row) return false;
        var state = LockState.Type.Read(row);
        return !LockModes.Fits(LockMode.Semaphore, state.Holders, state.Permits);
    }

    private async Task<string?> FindSubscriptionAsync(CancellationToken cancellationToken)
    {
        var missing = silos.SelectMany(silo => silo.GetServices<SubscriberName>()).Select(subscriber => subscriber.Name).ToHashSet();
        var query = new RecordQuery { Kind = GrainTypes.Subscription };
        await foreach (var record in RecordScans.ByKey(_store, query, cancellationToken).ConfigureAwait(false))
        {
            missing.Remove(record.Key.Key);
            var state = SubscriptionState.Type.Read(record);
            if (state.Status == SubscriptionStatus.Stopped)
            {
                throw new InvalidOperationException($"The subscription '{record.Key.Key}' has stopped. {state.Reason}");
            }

            if (await HasWorkAsync(state, cancellationToken).ConfigureAwait(false))
            {
                return $"The subscription '{record.Key.Key}' has events to handle.";
            }
        }

        return missing.Select(name => $"The subscriber '{name}' has not started.").FirstOrDefault();
    }

    private async Task<bool> HasWorkAsync(SubscriptionState state, CancellationToken cancellationToken)
    {
        // Only the test itself pulls events.
        if (state.Status != SubscriptionStatus.Active || state.To is { IsPulled: true }) return false;
        var backlogs = state.Lanes.SelectMany(lane => lane.Failed).Where(backlog => backlog.Undelivered > 0);
        if (backlogs.Any(backlog => !backlog.HasFailed || (backlog.RetryAt is { } retry && !IsLate(retry)))) return true;
        if ((await _lag.CountAsync(state, cancellationToken).ConfigureAwait(false)).Count > 0) return true;

        // Deleted events are no lag, and the subscription is about to stop because of them.
        foreach (var lane in state.Lanes.DistinctBy(lane => lane.Position))
        {
            if (await _lag.HasLostAsync(lane, cancellationToken).ConfigureAwait(false)) return true;
        }

        return false;
    }

    private bool IsLate(DateTimeOffset retry) => retry - _time.GetUtcNow() > RetryHorizon;
}

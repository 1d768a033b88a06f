using Actors.Attempts;
using Actors.Cluster;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Security;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Erasure;

/// <summary>Finds and stops what has one tag, for a purge. Every method can be repeated.</summary>
internal sealed class TaggedWork(
    StoreListings store,
    IGrainFactory grains,
    SiloCalls<IRunningMethodService> silos,
    EntityRegistry entities,
    TimeProvider time,
    TagScope scope)
{
    private const int CallsMax = 50;

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private RecordQuery Sagas => WorkRows.Everything with { Tag = WorkRows.TagOfUser(scope.Tag) };

    private RecordQuery Schedules => new() { Kind = GrainTypes.Schedule, Tag = scope.Tag, EmptiesUndecryptable = true };

    private RecordQuery Entities => new()
    {
        Kind = EntityAttribute.KindPrefix,
        KindIsPrefix = true,
        Tag = scope.Tag,
        Viewer = scope.Tenant is { } tenant ? Tenants.TagOf(tenant) : null,
        EmptiesUndecryptable = true,
    };

    /// <summary>Leaves out a schedule that cannot be read. Its grain cannot clear it, so it is counted at the end.</summary>
    internal IAsyncEnumerable<PurgeTarget> ListSchedules(PurgeTarget? after, CancellationToken cancellationToken)
        => Scan(Schedules, after, cancellationToken)
            .Where(row => IsOwn(ScheduleState.Type, row))
            .Select(TargetOf);

    /// <summary>Leaves out tokens and keys, because purging a used token would let it be used again.</summary>
    internal IAsyncEnumerable<PurgeTarget> ListEntities(PurgeTarget? after, CancellationToken cancellationToken)
        => Scan(Entities, after, cancellationToken)
            .Where(row => !SecurityEntities.Contains(row.Key.Kind[EntityAttribute.KindPrefix.Length..]))
            .Where(row => !(scope.LeavesShared && entities.IsShared(row.Key.Kind)))
            .Select(TargetOf);

    /// <summary>Cancels the sagas and the jobs, and waits a while for those that are about to end.</summary>
    internal async Task StopAsync(ActOnSaga cancel, CancellationToken cancellationToken)
    {
        await CancelAllAsync(cancel, cancellationToken);
        await CancelJobsAsync(new JobAction(JobVerb.Cancel, cancel.RequestId, cancel.Reason), cancellationToken);
        var deadline = time.GetUtcNow() + WaitMax;
        while (time.GetUtcNow() < deadline && await IsBusyAsync(deadline, cancellationToken))
        {
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Returns the sagas of which a method runs on any silo.</summary>
    /// <exception cref="RecordFaultException">A silo has not answered.</exception>
    internal async Task<HashSet<PurgeTarget>> FindCallingAsync(CancellationToken cancellationToken)
    {
        var reply = await silos.AskAsync(silo => silo.FindSagasAsync(scope.Tag), cancellationToken);
        if (reply.IsComplete) return [.. reply.Answers.SelectMany(sagas => sagas)];
        throw new RecordFaultException(
            ActorsErrorCode.Unavailable, "A silo has not said which methods it runs. It may be unreachable.");
    }

    internal Task<long> CountSagasAsync(CancellationToken cancellationToken) => CountAsync(Sagas, ReachesWork, cancellationToken);

    /// <summary>Counts all that has the tag, in the order in which one kind starts work in the next.</summary>
    internal async Task<long> CountAsync(CancellationToken cancellationToken)
    {
        var schedules = await CountAsync(Schedules, row => Reaches(ScheduleState.Type, row), cancellationToken);
        var sagas = await CountSagasAsync(cancellationToken);
        return schedules + sagas + await ListEntities(after: null, cancellationToken).LongCountAsync(cancellationToken);
    }

    private static PurgeTarget TargetOf(StoredRecord row) => new(row.Key.Kind, row.Key.Key);

    private static bool IsAboutToEnd(SagaState saga, DateTimeOffset deadline)
    {
        // It sleeps until a child that has just ended notifies it.
        if (saga is { Status: SagaStatus.Compensating, Children: not null }) return true;
        return saga.Phase().IsReady() || (saga.Phase().IsAsleep() && saga.RetryAt < deadline);
    }

    private async Task CancelAllAsync(ActOnSaga cancel, CancellationToken cancellationToken)
    {
        // A parent cancels its children itself. One that is past its pivot needs them, and would be stuck without them.
        var roots = ListUnfinished(cancellationToken).Where(found => found.Saga is { Parent: null, Direction: SagaDirection.Forward });
        await foreach (var keys in roots.Select(found => found.Key).Chunk(CallsMax).WithCancellation(cancellationToken))
        {
            // A saga that refuses keeps its tag, so it is counted at the end.
            var sagas = keys.Select(key => grains.GetRecordGrain<ISagaGrain>(key.Kind, key.Key));
            await Task.WhenAll(sagas.Select(saga => saga.ActAsync(cancel, cancellationToken)));
        }
    }

    private async Task CancelJobsAsync(JobAction cancel, CancellationToken cancellationToken)
    {
        var commands = ListUnfinishedJobs(cancellationToken)
            .Select(row => new ActOnJob { Name = JobRules.NameOf(row.Key.Kind), Id = row.Key.Key, Action = cancel });
        await foreach (var batch in commands.Chunk(CallsMax).WithCancellation(cancellationToken))
        {
            await Task.WhenAll(batch.Select(command => grains.GetJobs().ExecuteAsync(command, cancellationToken)));
        }
    }

    private async Task<bool> IsBusyAsync(DateTimeOffset deadline, CancellationToken cancellationToken)
        => await ListUnfinished(cancellationToken).AnyAsync(found => IsAboutToEnd(found.Saga, deadline), cancellationToken)
            || await ListUnfinishedJobs(cancellationToken).AnyAsync(row => JobState.Type.Read(row).Claim is not null, cancellationToken)
            || (await FindCallingAsync(cancellationToken)).Count > 0;

    private IAsyncEnumerable<(RecordKey Key, SagaState Saga)> ListUnfinished(CancellationToken cancellationToken)
        => RecordScans.ByKey(store, Sagas, SagaSearch.NamesOf(SagaSearch.Unfinished), after: null, cancellationToken)
            .Where(row => WorkRows.IsSaga(row) && IsOwn(SagaState.Type, row))
            .Select(row => (row.Key, SagaState.Type.Read(row)));

    private IAsyncEnumerable<StoredRecord> ListUnfinishedJobs(CancellationToken cancellationToken)
    {
        var statuses = JobFacets.NamesOf(JobFacets.Unfinished).AddRange(JobFacets.Unfinished.SelectMany(one => LegacyJobs.StatusesOf(one)));
        return RecordScans.ByKey(store, Sagas, [.. statuses.Distinct()], after: null, cancellationToken)
            .Where(row => WorkRows.IsJob(row) && IsOwn(JobState.Type, row));
    }

    private IAsyncEnumerable<StoredRecord> Scan(RecordQuery query, PurgeTarget? after, CancellationToken cancellationToken)
        => RecordScans.ByKey(store, query, [], after is null ? null : RecordKey.Create(after.Kind, after.Key), cancellationToken);

    /// <summary>Whether a row can be read, and is no other tenant's.</summary>
    private bool IsOwn<TState>(RecordType<TState> type, StoredRecord row)
        where TState : class
        => store.ReadOrSkip(type, row) is { } state && !type.IsForeign(state, scope.Tenant);

    /// <summary>A row that cannot be read may be the tenant's, so it counts.</summary>
    private bool Reaches<TState>(RecordType<TState> type, StoredRecord row)
        where TState : class
        => scope.Tenant is null || !type.IsForeign(store.ReadOrSkip(type, row), scope.Tenant);

    private bool ReachesWork(StoredRecord row) => WorkRows.IsJob(row) ? Reaches(JobState.Type, row) : Reaches(SagaState.Type, row);

    private async Task<long> CountAsync(RecordQuery query, Func<StoredRecord, bool> reaches, CancellationToken cancellationToken)
    {
        if (scope.Tenant is null) return await store.AskAsync(one => one.CountAsync(query, cancellationToken));
        return await Scan(query, after: null, cancellationToken).LongCountAsync(reaches, cancellationToken);
    }
}

/// <summary>What the purge of a tag reaches.</summary>
/// <param name="Tag">The tag.</param>
/// <param name="Tenant">The tenant that purges, or null. The records of other tenants are left.</param>
internal sealed record TagScope(string Tag, string? Tenant)
{
    /// <summary>Whether the purge is by a tenant or of one, so that the entities of shared types stay.</summary>
    internal bool LeavesShared => Tenant is not null || Tenants.OfTag(Tag) is not null;
}

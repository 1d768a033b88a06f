using Actors.Cluster;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Security;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Finds and stops what has one tag, for a purge. Every method can be repeated.</summary>
internal sealed class TaggedWork(
    StoreListings store, IGrainFactory grains, SiloCalls<IRunningMethodService> silos, TimeProvider time, string tag)
{
    private const int CallsMax = 50;

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private RecordQuery Sagas => SagaSearch.Everything with { Tag = SagaFacets.TagOfUser(tag) };

    private RecordQuery Schedules => new() { Kind = GrainTypes.Schedule, Tag = tag, EmptiesUndecryptable = true };

    private RecordQuery Entities
        => new() { Kind = EntityAttribute.KindPrefix, KindIsPrefix = true, Tag = tag, EmptiesUndecryptable = true };

    /// <summary>Leaves out a schedule whose encryption key is missing. Its grain cannot delete it, so it is counted at the end.</summary>
    internal IAsyncEnumerable<PurgeTarget> ListSchedules(PurgeTarget? after, CancellationToken cancellationToken)
        => Scan(Schedules, after, cancellationToken).Where(row => row.State.Length > 0).Select(TargetOf);

    /// <summary>Leaves out tokens and keys, because purging a used token would let it be used again.</summary>
    internal IAsyncEnumerable<PurgeTarget> ListEntities(PurgeTarget? after, CancellationToken cancellationToken)
        => Scan(Entities, after, cancellationToken)
            .Where(row => !SecurityEntities.Contains(row.Key.Kind[EntityAttribute.KindPrefix.Length..]))
            .Select(TargetOf);

    /// <summary>Cancels the sagas, and waits a while for those that are about to end.</summary>
    internal async Task StopAsync(ActOnSaga cancel, CancellationToken cancellationToken)
    {
        await CancelAllAsync(cancel, cancellationToken);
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
        var reply = await silos.AskAsync(silo => silo.FindSagasAsync(tag), cancellationToken);
        if (reply.IsComplete) return [.. reply.Answers.SelectMany(sagas => sagas)];
        throw new RecordFaultException(
            ActorsErrorCode.Unavailable, "A silo has not said which methods it runs. It may be unreachable.");
    }

    internal Task<long> CountSagasAsync(CancellationToken cancellationToken) => CountAsync(Sagas, cancellationToken);

    /// <summary>Counts all that has the tag, in the order in which one kind starts work in the next.</summary>
    internal async Task<long> CountAsync(CancellationToken cancellationToken)
    {
        var schedules = await CountAsync(Schedules, cancellationToken);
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

    private async Task<bool> IsBusyAsync(DateTimeOffset deadline, CancellationToken cancellationToken)
        => await ListUnfinished(cancellationToken).AnyAsync(found => IsAboutToEnd(found.Saga, deadline), cancellationToken)
            || (await FindCallingAsync(cancellationToken)).Count > 0;

    private IAsyncEnumerable<(RecordKey Key, SagaState Saga)> ListUnfinished(CancellationToken cancellationToken)
        => RecordScans.ByKey(store, Sagas, SagaSearch.NamesOf(SagaSearch.Unfinished), after: null, cancellationToken)
            .Select(row => (row.Key, SagaState.Type.Read(row)));

    private IAsyncEnumerable<StoredRecord> Scan(RecordQuery query, PurgeTarget? after, CancellationToken cancellationToken)
        => RecordScans.ByKey(store, query, [], after is null ? null : RecordKey.Create(after.Kind, after.Key), cancellationToken);

    private Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => store.AskAsync(one => one.CountAsync(query, cancellationToken));
}

using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Cluster;

/// <summary>Callers that arrive together share one description, because a database that is down delays it for seconds.</summary>
[Reentrant, StatelessWorker(1), GrainType(GrainTypes.Store)]
internal sealed class StoreGrain(
    StoreAdministration store, StoreChanges changes, StoreResumer resumer, ClusterSetup setup, TimeProvider time)
    : WorkerGrain, IStoreGrain
{
    private SharedReading<StoreStatus>? _status;

    public async Task<StoreDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        _status ??= new(() => store.AskAsync(one => one.DescribeAsync(CancellationToken.None)), _ => TimeSpan.Zero, time);
        var status = await _status.GetAsync(cancellationToken);
        return new StoreDescription
        {
            Databases = [.. status.Databases.Select(Describe)],
            Epoch = status.Epoch,
            RecoveredAt = status.RecoveredAt,
            HoldLeft = status.HoldLeft,
            BackupAt = status.BackupAt,
            BackupAge = status.BackupAge,
            Plan = status.Plan is { } plan ? Describe(plan) : null,
            Fault = status.Fault,
            IsPaused = status.IsPaused,
            Setup = setup.Describe(status.Kind),
        };
    }

    public Task<StoreIdentity> IdentifyAsync(CancellationToken cancellationToken) => Task.FromResult(setup.IdentifyStore());

    public Task<StoreReply<PlanPreview>> PlanAsync(StoreChange change, CancellationToken cancellationToken)
        => ChangeAsync(changes.PlanAsync(change, cancellationToken));

    public Task<StoreReply<bool>> CancelAsync(CancellationToken cancellationToken) => ChangeAsync(changes.CancelAsync(cancellationToken));

    public Task<Refusal?> RemoveAsync(string database, CancellationToken cancellationToken)
        => ChangeAsync(changes.RemoveAsync(database, cancellationToken));

    public Task<StoreReply<LossDescription>> GiveUpAsync(StoreLoss loss, CancellationToken cancellationToken)
        => ChangeAsync(changes.GiveUpAsync(loss, cancellationToken));

    public Task<StoreReply<StoreResumption>> ResumeAsync(bool isDryRun, CancellationToken cancellationToken)
        => ChangeAsync(resumer.ResumeAsync(isDryRun, cancellationToken));

    public Task<StoreReply<LocationDescription>> LocateAsync(string kind, string key, CancellationToken cancellationToken)
        => changes.LocateAsync(kind, key, cancellationToken);

    private async Task<T> ChangeAsync<T>(Task<T> change)
    {
        var reply = await change;

        // A reading that began before the change would show a new plan as absent, which means complete.
        _status = null;
        return reply;
    }

    private static DatabaseDescription Describe(DatabaseStatus database) => new(database.Id, database.Slots, database.Fault)
    {
        Role = WireNames.Of(database.Role),
        SlotCount = database.SlotCount,
        LockSlots = database.LockSlots,
        LockSlotCount = database.LockSlotCount,
        Usage = database.Usage is { } usage ? Describe(usage) : null,
    };

    private static UsageDescription Describe(DatabaseUsage usage) => new(
        Describe(usage.Records),
        Describe(usage.Receipts),
        Describe(usage.Events),
        usage.WriteFault,
        usage.FreeBytes,
        usage.OldestTransaction,
        usage.LacksStandby);

    private static SizeDescription Describe(TableSize size) => new(size.Rows, size.Bytes);

    private static PlanDescription Describe(PlanStatus plan) => new(
        WireNames.Of(plan.Action),
        plan.Database,
        plan.Moved,
        plan.Total,
        plan.StartedAt,
        plan.IsCancelled,
        plan.Obstacle,
        plan.Move is { } move ? new MoveDescription(move.From, move.To, move.Slots, move.LockSlots, WireNames.Of(move.Stage)) : null);
}

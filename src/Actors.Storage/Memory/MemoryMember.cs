namespace Actors.Storage.Memory;

/// <summary>The epoch of a <see cref="MemoryDatabase"/>. It is never restored, but tests can recover it.</summary>
internal sealed class MemoryMember(MemoryTables tables, Lock gate, TimeProvider clock) : IStoreMember
{
    private volatile DatabaseEpoch _epoch = DatabaseEpoch.First;

    public string Place => "The database in memory";

    public StoreKind Kind => StoreKind.Memory;

    public string? FilePath => null;

    public IDatabaseServer? Server => null;

    public IMetaTable? Meta => null;

    public IStoreWitness? Witness => null;

    public DatabaseEpoch Epoch => _epoch;

    // It has no slots of its own, so it fits into any store.
    public Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken) => Task.FromResult(new DatabaseFacts($"{Guid.NewGuid()}"));

    public void DeferRecovery()
    {
    }

    public Task JoinAsync(string members, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken)
        => Task.FromResult(new DatabaseReport(_epoch, clock.GetUtcNow(), LastEventAt: null, BackupAt: null));

    public Task<long> HighestVersionAsync(CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(tables.HighestVersion());
    }

    public Task RecoverAsync(long epoch, TimeSpan? hold, bool pauses, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (_epoch.Number < epoch) _epoch = _epoch.Next(epoch, hold, pauses);
        }

        return Task.CompletedTask;
    }

    public Task EndHoldAsync(long epoch, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (_epoch.Number == epoch) _epoch = new DatabaseEpoch(epoch);
        }

        return Task.CompletedTask;
    }

    public Task ResumeAsync(long epoch, CancellationToken cancellationToken) => throw NeverPaused();

    public Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken) => throw NeverPaused();

    public Task<DatabaseUsage?> MeasureAsync(CancellationToken cancellationToken) => Task.FromResult<DatabaseUsage?>(null);

    public Exception Refuse(string message, bool isTransient = false) => new InvalidOperationException(message);

    private static NotSupportedException NeverPaused() => new("Only a restore pauses a store, and one in memory is never restored.");
}

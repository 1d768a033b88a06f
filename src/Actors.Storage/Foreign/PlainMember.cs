namespace Actors.Storage;

/// <summary>A database of another driver. It records nothing about its store, and so cannot be checked or recovered.</summary>
internal sealed class PlainMember : IStoreMember
{
    public string Place => "The database";

    public StoreKind Kind => StoreKind.Custom;

    public string? FilePath => null;

    public IDatabaseServer? Server => null;

    public IMetaTable? Meta => null;

    public IStoreWitness? Witness => null;

    public DatabaseEpoch Epoch => DatabaseEpoch.First;

    public Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken) => Task.FromResult(new DatabaseFacts($"{Guid.NewGuid()}"));

    public void DeferRecovery() => throw Unsupported();

    public Task JoinAsync(string members, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken)
        => Task.FromResult(new DatabaseReport(Epoch, TimeProvider.System.GetUtcNow(), LastEventAt: null, BackupAt: null));

    public Task<long> HighestVersionAsync(CancellationToken cancellationToken) => throw Unsupported();

    public Task RecoverAsync(long epoch, TimeSpan? hold, CancellationToken cancellationToken) => throw Unsupported();

    public Task EndHoldAsync(long epoch, CancellationToken cancellationToken) => throw Unsupported();

    public Task ResumeAsync(long epoch, CancellationToken cancellationToken) => throw Unsupported();

    public Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken) => throw Unsupported();

    public Task<DatabaseUsage?> MeasureAsync(CancellationToken cancellationToken) => Task.FromResult<DatabaseUsage?>(null);

    public Exception Refuse(string message, bool isTransient = false) => new InvalidOperationException(message);

    private static NotSupportedException Unsupported() => new("Only databases in SQLite, PostgreSQL and memory can be recovered.");
}

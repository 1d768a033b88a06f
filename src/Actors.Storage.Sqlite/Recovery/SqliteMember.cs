using Actors.Hosting;

namespace Actors.Storage.Sqlite;

/// <summary>A file as a member of its store. Only its owner recovers it, and the epoch changes on the thread that commits.</summary>
internal sealed class SqliteMember(SqliteDatabase database, TimeProvider clock) : IStoreMember
{
    private volatile DatabaseEpoch? _epoch;
    private bool _defersRecovery;

    public string Place => $"The file '{database.FilePath}'";

    public IDatabaseServer? Server => null;

    public DatabaseEpoch? Epoch => _epoch;

    /// <summary>Reads the epoch of a file that was just migrated, and recovers it if it is a backup.</summary>
    internal DatabaseEpoch Open(SqliteSession session)
        => _epoch = _defersRecovery ? SqliteMeta.Epoch(session) : SqliteMeta.RecoverIfRestored(session, Place, clock.GetUtcNow());

    public Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken)
        => database.OpenAsync(SqliteMeta.Inspect, cancellationToken);

    public void DeferRecovery() => _defersRecovery = true;

    public Task JoinAsync(string members, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => SqliteMeta.Join(session, members), cancellationToken);

    public Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken)
        => database.Reader.RunAsync(session => session.Snapshot(() => SqliteMeta.Report(session, clock.GetUtcNow())), cancellationToken);

    public Task<long> HighestVersionAsync(CancellationToken cancellationToken)
        => database.Reader.RunAsync(SqliteMeta.HighestVersion, cancellationToken);

    public Task RecoverAsync(long epoch, TimeSpan? hold, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => _epoch = SqliteMeta.Recover(session, epoch, hold), cancellationToken);

    public Task EndHoldAsync(long epoch, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => _epoch = SqliteMeta.EndHold(session, epoch), cancellationToken);

    public Exception Refuse(string message) => new ActorsSetupException(message);
}

using Actors.Hosting;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>A file as a member of its store. Only its owner recovers it, and the epoch changes on the thread that commits.</summary>
internal sealed class SqliteMember(SqliteDatabase database, TimeProvider clock, WriteFailures failures) : IStoreMember
{
    private volatile DatabaseEpoch? _epoch;
    private bool _defersRecovery;

    public string Place => $"The file '{database.FilePath}'";

    public StoreKind Kind => StoreKind.Sqlite;

    public string FilePath => database.FilePath;

    public IDatabaseServer? Server => null;

    public IMetaTable Meta => field ??= new SqliteMetaTable(database);

    public IStoreWitness Witness => field ??= new LockFileWitness(database.LockFile);

    public DatabaseEpoch? Epoch => _epoch;

    /// <summary>Reads the epoch of a file that was just migrated, and recovers and pauses it if it is a backup.</summary>
    internal DatabaseEpoch Open(SqliteSession session)
        => _epoch = _defersRecovery ? SqliteMeta.Epoch(session) : SqliteMeta.RecoverIfRestored(session, Place, clock.GetUtcNow());

    /// <summary>Commits a batch on the thread of the writer, and notes whether the file accepts writes.</summary>
    internal IReadOnlyList<WriteResult> Commit(SqliteSession session, IReadOnlyList<RecordWrite> writes)
    {
        try
        {
            var results = SqliteWriter.Commit(session, writes, _epoch!.Number, clock.GetUtcNow());
            failures.Answered(results);
            return results;
        }
        catch (SqliteException exception) when (SqliteUsage.ExplainWriteFault(exception) is { } cause)
        {
            failures.Failed(cause);
            throw;
        }
    }

    public Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken)
        => database.OpenAsync(SqliteMeta.Inspect, cancellationToken);

    public void DeferRecovery() => _defersRecovery = true;

    public Task JoinAsync(string members, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => SqliteMeta.Join(session, members), cancellationToken);

    public Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken)
        => database.Reader.RunAsync(session => session.Snapshot(() => SqliteMeta.Report(session, clock.GetUtcNow())), cancellationToken);

    public Task<long> HighestVersionAsync(CancellationToken cancellationToken)
        => database.Reader.RunAsync(SqliteMeta.HighestVersion, cancellationToken);

    public Task RecoverAsync(long epoch, TimeSpan? hold, bool pauses, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => _epoch = SqliteMeta.Recover(session, epoch, hold, pauses), cancellationToken);

    public Task EndHoldAsync(long epoch, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => _epoch = SqliteMeta.EndHold(session, epoch), cancellationToken);

    public Task ResumeAsync(long epoch, CancellationToken cancellationToken)
        => database.OpenAsync((session, _) => _epoch = SqliteMeta.Resume(session, epoch), cancellationToken);

    public Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken)
        => database.Lister.RunAsync(session => SqliteMeta.CountDue(session, clock.GetUtcNow()), cancellationToken);

    // Not on the lister, which a long listing can occupy.
    public Task<DatabaseUsage?> MeasureAsync(CancellationToken cancellationToken)
        => database.Reader.RunAsync<DatabaseUsage?>(
            session => SqliteUsage.Measure(session, database.FilePath, failures.Fault), cancellationToken);

    public Exception Refuse(string message, bool isTransient = false) => new ActorsSetupException(message) { IsTransient = isTransient };
}

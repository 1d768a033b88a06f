using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary>
/// Makes a restored store safe to use, and leaves it paused. It would create a missing store, so callers check first that there is one.
/// </summary>
/// <param name="Hold">How long no lease is granted; null for the silos' setting.</param>
/// <param name="Above">A number above all that were issued; null to rely on the clock.</param>
internal sealed record Recovery(TimeSpan? Hold = null, long? Above = null)
{
    /// <summary>Returns the new epoch.</summary>
    internal Task<long> RunAsync(string sqlitePath, IProgress<StoreProgress> progress)
    {
        SqlitePause.Mark(sqlitePath);
        return RunAsync([new SqliteDatabase(new SqliteStorageOptions { Path = sqlitePath }, TimeProvider.System)], progress);
    }

    /// <summary>Returns the new epoch. The caller has marked the databases as paused.</summary>
    internal Task<long> RunAsync(IReadOnlyList<PostgresStorageOptions> databases, IProgress<StoreProgress> progress)
        => RunAsync([.. databases.Select(IRecordDatabase (database) => new PostgresDatabase(database))], progress);

    private async Task<long> RunAsync(IRecordDatabase[] databases, IProgress<StoreProgress> progress)
    {
        progress.Report(new StoreProgress("Raising tokens and versions, and ending old leases"));
        await using var store = new RecordStore(databases, new RecordStoreOptions(), TimeProvider.System);
        var epoch = await store.RecoverAsync(Hold, Above, CancellationToken.None);
        progress.Report(new StoreProgress("The store is paused. Start the silos, then run 'actors store resume --dry-run'"));
        return epoch;
    }
}

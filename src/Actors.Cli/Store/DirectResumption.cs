using System.Text.Json.Nodes;
using Actors.Cluster;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Sqlite;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary>Ends the pause of a store in its databases, for an application that maps no API. It answers as the API does.</summary>
internal static class DirectResumption
{
    internal static async Task<JsonObject> RunAsync(StoreLocation location, bool isDryRun)
    {
        // Opening would create a missing store, so each branch checks first that there is one.
        if (location.SqlitePath is not { } path)
        {
            if (PostgresBackup.RequireStore(location.Databases).Absence is { } absence) throw absence;
            return await RunAsync([.. location.Databases.Select(IRecordDatabase (database) => new PostgresDatabase(database))], isDryRun);
        }

        if (SqliteBackup.CheckSource(path) is { } retired) throw new StoreTaskException(StoreTaskFault.Conflict, retired.Explain(path));
        using var file = new FileToChange(path);
        CommandLock.RequireUnused(file.RealPath);
        return await RunAsync([new SqliteDatabase(new SqliteStorageOptions { Path = file.RealPath }, TimeProvider.System)], isDryRun);
    }

    private static async Task<JsonObject> RunAsync(IRecordDatabase[] databases, bool isDryRun)
    {
        await using var store = new RecordStore(databases, new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(CancellationToken.None);
        var pause = new StorePause(store);
        try
        {
            if (!isDryRun) return Answer(await pause.ResumeAsync(CancellationToken.None), []);
            if (!await pause.ReadAsync(CancellationToken.None)) return Answer(wasPaused: false, []);
            return Answer(wasPaused: true, await pause.CountDueAsync(CancellationToken.None));
        }
        catch (MemberUnavailableException fault)
        {
            throw new StoreTaskException(StoreTaskFault.Unavailable, $"{fault.Message} Repeat the command when it does.", fault);
        }
    }

    private static JsonObject Answer(bool wasPaused, IEnumerable<DueGroup> groups)
    {
        var due = from one in groups
                  where DueWork.Acts(one.Kind)
                  let first = one.First.Select(record => new { record.Key.Key, record.DueAt })
                  select new { one.Kind, one.Status, one.Count, first };
        return JsonNode.Parse(ActorsJson.Write(new { wasPaused, due }))!.AsObject();
    }
}

using Actors.Cli.Store;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

/// <summary>The place of a store in one test, with a folder for its backups.</summary>
internal sealed class TestLocation(StoreCopy[] databases) : IDisposable
{
    private readonly TempFolder _scratch = new();

    internal static IProgress<StoreProgress> Silent { get; } = new Steps(_ => { });

    internal StoreCopy[] Databases => databases;

    internal string Folder => _scratch.Combine("backup");

    internal StoreLocation Location => databases[0].Postgres is null
        ? StoreLocation.Find(Path.GetDirectoryName(databases[0].SqlitePath), [])
        : StoreLocation.Find(null, [.. databases.Select(database => database.Postgres!)]);

    /// <param name="count">The number of PostgreSQL databases; 0 for SQLite.</param>
    /// <param name="server">The server of these.</param>
    internal static async Task<TestLocation> EmptyAsync(int count, SharedPostgres server)
    {
        var copies = Enumerable.Range(0, Math.Max(count, 1)).Select(_ => StoreCopy.EmptyAsync(count == 0 ? "sqlite" : "postgres", server));
        return new TestLocation(await Task.WhenAll(copies));
    }

    /// <summary>A store with 40 records, whose states have what the text format of COPY escapes.</summary>
    internal static async Task<TestLocation> FilledAsync(int count, SharedPostgres server)
    {
        var place = await EmptyAsync(count, server);
        await using var store = await place.OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => store.CommitAsync(new RecordWrite
        {
            Key = RecordKey.Create("note", $"n-{number}"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = $"é😀\t{number}\r\n\\.\nCOPY actors.meta FROM stdin;\n\\restrict x\u2028",
            Tags = ["a", "b"],
            Events = [new NewEvent("noted", "{}")],
        })));
        return place;
    }

    /// <summary>Opens the store as a silo does.</summary>
    internal async Task<RecordStore> OpenAsync()
    {
        var store = new RecordStore([.. databases.Select(copy => copy.CreateDatabase())], new RecordStoreOptions(), TimeProvider.System);
        try
        {
            await store.MigrateAsync(Cancel);
            return store;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    internal Backup BackUp(string suffix = "") => BackupCommand.Run(Location, Folder + suffix, Silent);

    internal Task<long> RestoreAsync(string folder, IProgress<StoreProgress>? progress = null)
        => RestoreCommand.RunAsync(Backup.Open(folder), Location, new Recovery(TimeSpan.FromSeconds(7)), progress ?? Silent);

    internal async Task RestoreAndResumeAsync(string folder)
    {
        await RestoreAsync(folder);
        await using var store = await OpenAsync();
        await new StorePause(store).ResumeAsync(Cancel);
    }

    /// <summary>Returns the rows of all databases.</summary>
    internal async Task<List<string>> QueryAsync(string sql)
        => [.. (await Task.WhenAll(databases.Select(database => database.QueryAsync(sql)))).SelectMany(rows => rows)];

    internal Task<List<string>> MetaAsync(string key) => QueryAsync($"select value from meta where key = '{key}'");

    internal Task<List<string>> RecordsAsync() => QueryAsync("select kind || key || version || state from record order by kind, key");

    public void Dispose()
    {
        foreach (var database in databases) database.Dispose();
        _scratch.Dispose();
    }

    internal sealed class Steps(Action<string> begins) : IProgress<StoreProgress>
    {
        public void Report(StoreProgress value)
        {
            if (value.Amount.Length == 0) begins(value.Step);
        }
    }
}

using System.Text;
using System.Text.Json;
using Actors.Erasure;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Erasure;

[SecondTier]
public sealed class PurgeCanaryTests(SharedPostgres postgres) : IDisposable
{
    private const string Canary = "canary-7f3a";
    private const string Bystander = "bystander-91c2";

    private readonly TempFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string SqlitePath => _folder.Combine("actors.db");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_files_of_SQLite_have_no_trace_of_a_purged_customer(bool encrypts)
    {
        await using var host = await PurgeWorld.StartAsync(actors => actors.UseSqlite(SqlitePath), encrypts);
        await EraseAsync(host, async () =>
        {
            using var all = new MemoryStream();
            foreach (var path in new[] { SqlitePath, $"{SqlitePath}-wal" })
            {
                // Not the index of the log: closing a file ends the locks that this process has on it.
                await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
                await file.CopyToAsync(all, Cancel);
            }

            return Encoding.Latin1.GetString(all.ToArray());
        });
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Dumps_of_PostgreSQL_have_no_trace_of_a_purged_customer(int count, bool encrypts)
    {
        List<string> databases = [];
        while (databases.Count < count) databases.Add(await postgres.CreateDatabaseAsync(Cancel));
        await using var host = await PurgeWorld.StartAsync(actors => databases.ForEach(database => actors.UsePostgres(database)), encrypts);
        await EraseAsync(host, async () =>
        {
            using var dumps = new MemoryStream();
            foreach (var database in databases) await PostgresDump.SaveAsync(database, dumps);
            return Encoding.UTF8.GetString(dumps.ToArray());
        });
    }

    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task A_scan_finds_every_row_of_tables_with_several_chunks(string driver)
    {
        const int PerWrite = 1000;
        const int Writes = (IDatabaseEraser.ChunkRows / PerWrite) + 3;
        IRecordDatabase database = driver == "sqlite"
            ? new SqliteDatabase(new SqliteStorageOptions { Path = SqlitePath }, TimeProvider.System)
            : new PostgresDatabase(new PostgresStorageOptions { ConnectionString = await postgres.CreateDatabaseAsync(Cancel) });
        await using var store = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(Cancel);
        var day = TimeSpan.FromDays(1);
        var key = RecordKey.Create("entity/echo", "it's \"é\" \\ %");
        for (var i = 0; i < Writes; i++)
        {
            var write = new RecordWrite
            {
                Key = key,
                Action = i == 0 ? WriteAction.Insert : WriteAction.Update,
                ExpectedVersion = i,
                Events = [.. Enumerable.Repeat(new NewEvent("said", "{}"), PerWrite)],
                Receipts = [.. Enumerable.Range(0, PerWrite).Select(n => new NewReceipt($"{i}/{n}", Guid.Empty, "{}", day))],
            };
            Assert.Equal(WriteResult.Committed, await store.CommitAsync(write));
        }

        var events = await ((IStoreDriver)database).Eraser.FindEventsAsync([$"{key}"], "none", Cancel).ToListAsync(Cancel);
        var receipts = await ((IStoreDriver)database).Eraser.FindReceiptsAsync([ReceiptMarks.Of(key)], Cancel).ToListAsync(Cancel);

        Assert.Equal((2, Writes * PerWrite), (events.Count, events.SelectMany(chunk => chunk).Distinct().Count()));
        Assert.Equal((2, Writes * PerWrite), (receipts.Count, receipts.SelectMany(chunk => chunk).Distinct().Count()));
    }

    private static async Task EraseAsync(ActorsTestHost host, Func<Task<string>> dump)
    {
        // A large state leaves pages of its own behind.
        var mail = $"{Canary}@bounces.example";
        await host.RegisterAsync("ada", mail, "first");
        await host.RegisterAsync("ada", string.Concat(Enumerable.Repeat(mail, 500)));
        await PurgeWorld.CodeAsync(() => host.RegisterAsync("ada", Canary, "invalid"));
        await host.RegisterAsync("adam", $"{Bystander}@example.com", "first");
        for (var i = 0; i < 6; i++) await host.GreetAsync($"g{i}", "ada", i % 2 == 0 ? mail : $"!{mail}");
        await (await host.GreetAsync("g6", "ada", mail, ends: false)).TerminateAsync($"Asked by {Canary}", Cancel);
        await host.GreetAsync("other", "adam", Bystander);
        Assert.Contains(Canary, (await host.UntilFailedAsync(1))!.Failed[0].Error, StringComparison.Ordinal);
        Assert.Contains(Canary, await dump(), StringComparison.Ordinal);

        Assert.Equal(0, await Customer.EraseAsync(host.Client, "ada", "Request 7").WaitAsync(Eventually.DefaultTimeout, Cancel));

        var left = await dump();
        Assert.DoesNotContain(Canary, left, StringComparison.Ordinal);
        Assert.DoesNotContain(Customer.TagOf("ada\""), left, StringComparison.Ordinal);
        Assert.Contains(Bystander, left, StringComparison.Ordinal);
        Assert.DoesNotContain(await host.EventsAsync(null), read => read.Data.Contains(Canary, StringComparison.Ordinal));
        Assert.Equal(ActorsErrorCode.Purged, await PurgeWorld.CodeAsync(() => host.RegisterAsync("ada", mail, "first")));
        Assert.Null(await host.Client.Entities.DescribeAsync("customer", "ada", Cancel));
        Assert.StartsWith(
            Bystander, (await host.RegisterAsync("adam", $"{Bystander}@example.com", "first")).Mail, StringComparison.Ordinal);
        Assert.Equal(7, await host.Client.Sagas.CountAsync(new ListSagas { Tag = ClearingMachine.PurgedTag }, Cancel));

        // The dead letter no longer holds its key back.
        await host.RegisterAsync("ada", "new@example.com");
        await Eventually.HoldsAsync(() => host.Mailed().Contains("new@example.com"));
        await host.UntilFailedAsync(0);
        Assert.Equal(2, host.Mailed().Distinct().Count());
        var audits = (await host.EventsAsync("purge")).Select(read => JsonElement.Parse(read.Data)).ToList();
        Assert.Equal([1, 7], audits.Select(audit => audit.GetProperty("records").GetArrayLength()).Order());
        Assert.All(audits, audit => Assert.Equal("Request 7", audit.GetProperty("reason").GetString()));
    }
}

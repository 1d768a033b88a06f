using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Backups;

/// <summary>See src/Actors.Storage.Postgres/Backups/README.md.</summary>
[SecondTier]
public sealed class CutTests(SharedPostgres server)
{
    private static readonly RecordKey Cause = KeyIn(0);
    private static readonly RecordKey Effect = KeyIn(1);

    [Fact]
    public async Task No_cut_has_a_write_without_the_one_that_came_before_it_in_the_other_database()
    {
        using var place = await TestLocation.EmptyAsync(2, server);
        await using var store = await place.OpenAsync();
        using var stop = new CancellationTokenSource(Eventually.DefaultTimeout);
        long written = 0;
        var writing = Task.Run(WriteInTurnAsync, TestContext.Current.CancellationToken);

        // Many commits would fit between the two snapshots.
        var far = new NpgsqlConnectionStringBuilder(place.Databases[1].Postgres);
        await using var wire = new TcpProxy(far.Port) { Latency = TimeSpan.FromMilliseconds(20) };
        far.Port = wire.Port;
        PostgresStorageOptions[] databases = [place.Location.Databases[0], new() { ConnectionString = far.ConnectionString }];
        using var readers = PostgresLinks.Open(databases);
        List<long> gaps = [];
        for (var round = 0; round < 8; round++)
        {
            var before = Volatile.Read(ref written);
            await Eventually.HoldsAsync(() => Volatile.Read(ref written) > before);
            PostgresCut.Take(databases, readers);
            var versions = readers.Select(reader => (long)reader.Run("select version from actors.record")!).ToList();
            gaps.Add(versions[0] - versions[1]);
            foreach (var reader in readers) reader.Run("commit");
        }

        await stop.CancelAsync();
        await writing;
        Assert.All(gaps, gap => Assert.InRange(gap, 0, 1));

        async Task WriteInTurnAsync()
        {
            for (; !stop.IsCancellationRequested; Interlocked.Increment(ref written))
            {
                await WriteAsync(store, Cause, written);
                await WriteAsync(store, Effect, written);
            }
        }
    }

    [Fact]
    public async Task A_commit_that_hangs_delays_the_backup_and_not_the_other_commits()
    {
        using var place = await TestLocation.EmptyAsync(2, server);
        await using var store = await place.OpenAsync();
        using var hanging = PostgresLink.Open(place.Databases[1].Postgres!);
        hanging.Run($"begin; select pg_advisory_xact_lock_shared({CommitGate.Key})");
        var backup = Task.Run(() => place.BackUp(), TestContext.Current.CancellationToken);
        const string isWaiting = "select exists (select from pg_locks where locktype = 'advisory' and not granted "
            + "and database = (select oid from pg_database where datname = current_database()))";
        await Eventually.HoldsAsync(() => hanging.Run(isWaiting) is true);

        await WriteAsync(store, Cause, 0);
        await WriteAsync(store, Effect, 0);
        hanging.Run("commit");

        Assert.Equal(2, (long)(await backup).Summarize()["records"]!);
    }

    [Fact]
    public async Task A_cut_that_lost_a_gate_while_it_was_frozen_begins_again()
    {
        using var place = await TestLocation.EmptyAsync(2, server);
        await using var store = await place.OpenAsync();
        var far = new NpgsqlConnectionStringBuilder(place.Databases[1].Postgres);
        await using var wire = new TcpProxy(far.Port) { Latency = TimeSpan.FromMilliseconds(200) };
        far.Port = wire.Port;
        using var readers = new PostgresLinks { PostgresLink.Open(place.Databases[0].Postgres!), PostgresLink.Open(far.ConnectionString) };
        var cut = Task.Run(() => PostgresCut.Take(place.Location.Databases, readers), TestContext.Current.CancellationToken);

        // The first snapshot is taken, and the request for the second is on its way.
        using var watcher = PostgresLink.Open(place.Databases[0].Postgres!);
        const string hasSnapshot = "select exists (select from pg_stat_activity where datname = current_database() "
            + "and state = 'idle in transaction' and query = 'select pg_export_snapshot()')";
        await Eventually.HoldsAsync(() => cut.IsCompleted || watcher.Run(hasSnapshot) is true);
        wire.KeepRequests();
        await WriteAsync(store, Cause, 0);
        await WriteAsync(store, Effect, 0);
        wire.Heal();
        await cut.WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);

        Assert.Equal(readers[0].Run("select count(*) from actors.record"), readers[1].Run("select count(*) from actors.record"));
    }

    [Fact]
    public async Task Several_databases_are_not_backed_up_beside_a_silo_that_knows_no_gate()
    {
        using var place = await TestLocation.FilledAsync(2, server);
        await place.Databases[1].QueryAsync($"delete from meta where key = '{MetaKeys.Stamp}'");
        await using var earlier = new NpgsqlConnection($"{place.Databases[1].Postgres};Application Name=actors-commits;Pooling=false");
        await earlier.OpenAsync(TestContext.Current.CancellationToken);

        Assert.Contains("silos of an earlier release", Assert.Throws<StoreTaskException>(() => place.BackUp()).Message);
    }

    private static RecordKey KeyIn(int database) => Enumerable.Range(0, 100)
        .Select(number => RecordKey.Create("note", $"n-{number}"))
        .First(key => SlotRange.Split(2)[database].Contains(Slots.Of(key.Key)));

    private static async Task WriteAsync(RecordStore store, RecordKey key, long version)
    {
        var action = version == 0 ? WriteAction.Insert : WriteAction.Update;
        var write = new RecordWrite { Key = key, Action = action, ExpectedVersion = version };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write).WaitAsync(Eventually.DefaultTimeout));
    }
}

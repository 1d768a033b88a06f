using System.Buffers.Text;
using System.Data.Common;
using System.Text;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Releases;

/// <summary>The steps of the schemas, on the stores of the releases.</summary>
public sealed class MigrationTests(SharedPostgres postgres)
{
    private const string OldSqlite = "0.1.0/sqlite.db.gz";
    private const string OldPostgres = "0.1.0/postgres.sql.gz";
    private const string Version = "select value from meta where key = 'schema'";
    private const string Events = "select position || kind || key || version || type || data || at from event order by position";
    private const string Waiting = "from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";

    // Both leave out the triggers that the first index of an entity type adds.
    private const string SqliteTables =
        """
        select t.name || ' ' || coalesce(c.name || c.type || c."notnull" || c.pk || coalesce(c.dflt_value, ''), t.sql, '')
        from sqlite_schema t left join pragma_table_info(t.name) c where t.name not like 'record_mark_%' order by 1
        """;

    private const string PostgresTables =
        """
        select concat_ws(' ', table_name, column_name, udt_name, is_nullable, column_default, collation_name)
        from information_schema.columns where table_schema = 'actors'
        union select indexdef from pg_indexes where schemaname = 'actors'
        union select prosrc from pg_proc where pronamespace = 'actors'::regnamespace and proname <> 'mark_unindexed' order by 1
        """;

    [Theory]
    [MemberData(nameof(Recording.StoresByTier), MemberType = typeof(Recording))]
    public async Task A_migrated_store_has_the_tables_of_a_new_one(string store)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        using var empty = await StoreCopy.EmptyAsync(Recording.ProviderOf(store), postgres);

        await copy.MigrateAsync();
        await empty.MigrateAsync();

        Assert.Equal(await TablesAsync(empty), await TablesAsync(copy));
    }

    [Theory]
    [InlineData(OldSqlite, "5")]
    [SecondTierData(OldPostgres, "7")]
    [InlineData("0.7.0/sqlite.db.gz", "5")]
    [SecondTierData("0.7.0/postgres.sql.gz", "7")]
    public async Task A_migrated_store_has_a_number_that_earlier_releases_refuse(string store, string version)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);

        await copy.MigrateAsync();

        Assert.Equal([version], await copy.QueryAsync(Version));
    }

    [Theory]
    [InlineData(OldSqlite)]
    [SecondTierData(OldPostgres)]
    public async Task A_migration_that_fails_halfway_can_be_repeated(string store)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        var tables = await TablesAsync(copy);
        var events = await copy.QueryAsync(Events);
        await copy.QueryAsync("insert into meta values ('id', 'obstacle')");

        await Assert.ThrowsAsync<ActorsSetupException>(copy.MigrateAsync);
        Assert.Equal(tables, await TablesAsync(copy));

        await copy.QueryAsync("delete from meta where key = 'id'");
        await copy.MigrateAsync();
        Assert.Equal(events, await copy.QueryAsync(Events));
    }

    [Theory]
    [InlineData(OldSqlite, "0")]
    [SecondTierData(OldPostgres, "'2020-01-01'")]
    public async Task A_receipt_that_expired_during_the_stop_is_kept_for_its_saga(string store, string past)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        await copy.QueryAsync($"update receipt set expires_at = {past}");
        await using var records = CreateStore(copy);

        await records.MigrateAsync(Cancel);

        var stock = RecordKey.Create("entity/stock", "running");
        Assert.NotNull((await records.ReadReceiptAsync(stock, "saga/place-order/running/reserve-stock", Cancel)).Receipt);
    }

    [Theory]
    [InlineData(OldSqlite)]
    [SecondTierData(OldPostgres)]
    public async Task Grain_states_that_are_not_JSON_stay_as_they_are(string store)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        string[] states = ["cleared", "base64:AA==", "$actors-secret:AA=="];
        foreach (var (index, state) in states.Index())
        {
            await copy.QueryAsync($"update record set kind = 'grain/a/b', state = '{state}' where key = 'page-{index}'");
        }

        await copy.MigrateAsync();

        Assert.Equal(states, await copy.QueryAsync("select state from record where kind = 'grain/a/b' order by key"));
    }

    [Fact]
    [SecondTier]
    public async Task A_migration_that_is_killed_can_be_repeated()
    {
        using var copy = await StoreCopy.OfAsync(OldPostgres, postgres);
        var events = await copy.QueryAsync(Events);
        await using (await BlockHalfwayAsync(copy))
        {
            await using var silo = RecordedSilo.Create([copy], Recording.Of(OldPostgres));
            silo.Launch();
            await Eventually.ReadAsync(() => copy.QueryAsync($"select pid {Waiting}"), waiting => waiting.Count == 1);
            silo.Kill();
            if (OperatingSystem.IsLinux())
            {
                await Eventually.ReadAsync(() => copy.QueryAsync($"select pid {Waiting}"), waiting => waiting.Count == 0);
            }
        }

        Assert.Equal(["3"], await copy.QueryAsync(Version));
        await copy.MigrateAsync();

        Assert.Equal(["7"], await copy.QueryAsync(Version));
        Assert.Equal(events, await copy.QueryAsync(Events));
    }

    [Fact]
    [SecondTier]
    public async Task No_timeout_ends_a_long_migration_or_the_wait_for_it()
    {
        using var copy = await StoreCopy.OfAsync(OldPostgres, postgres);
        var options = new PostgresStorageOptions
        {
            ConnectionString = $"{copy.Postgres};Options=-c statement_timeout=3000 -c lock_timeout=3000",
            CommandTimeout = TimeSpan.FromSeconds(3),
        };
        await using var first = new PostgresDatabase(options);
        await using var second = new PostgresDatabase(options);
        Task both;
        await using (await BlockHalfwayAsync(copy))
        {
            both = Task.WhenAll(first.MigrateAsync(SlotRange.All, Cancel), second.MigrateAsync(SlotRange.All, Cancel));
            var overdue = $"select pid {Waiting} and now() - query_start > '4 s'";
            await Eventually.ReadAsync(() => copy.QueryAsync(overdue), waiting => waiting.Count == 2 || both.IsCompleted);
        }

        await both.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal(first.Id, second.Id);
    }

    [Theory]
    [InlineData(OldSqlite, "6")]
    [InlineData(OldSqlite, "-1")]
    [SecondTierData(OldPostgres, "8")]
    [SecondTierData(OldPostgres, "4b")]
    public async Task An_unknown_version_is_refused_before_any_database_is_written(string store, string version)
    {
        using var known = await StoreCopy.OfAsync(store, postgres);
        using var unknown = await StoreCopy.OfAsync(store, postgres);
        await known.QueryAsync("update meta set value = '0-511' where key = 'slots'");
        await unknown.QueryAsync($"update meta set value = '{version}' where key = 'schema'");
        var tables = await TablesAsync(known);

        await using (var records = CreateStore(known, unknown))
        {
            var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => records.MigrateAsync(Cancel));
            Assert.Contains($"schema version {version},", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal(tables, await TablesAsync(known));
        Assert.Equal(tables, await TablesAsync(unknown));
    }

    [Theory]
    [InlineData(OldSqlite, "0.36", "36")]
    [SecondTierData(OldPostgres, "845.36", "845.36")]
    public async Task An_old_cursor_at_the_last_purged_event_gets_the_next_one(string store, string position, string floor)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        await copy.QueryAsync("delete from event");
        await copy.QueryAsync($"update meta set value = '{floor}' where key = 'feed_floor'");
        await using var records = CreateStore(copy);
        await records.MigrateAsync(Cancel);
        var write = new RecordWrite { Key = RecordKey.Create("test", "a"), Action = WriteAction.Insert, ExpectedVersion = 0, State = "{}" };

        await records.CommitAsync(write with { Events = [new NewEvent("next", "{}")] });

        var read = await Eventually.ReadAsync(() => ReadAsync(records, position), page => page.Gone || page.Events.Count > 0);
        Assert.Equal("next", Assert.Single(read.Events).Event.Type);
    }

    [Theory]
    [InlineData("0.0")]
    [InlineData("0.9")]
    [InlineData("0.999")]
    [InlineData("0.20;0.20")]
    public async Task An_old_cursor_that_would_skip_events_is_refused(string positions)
    {
        using var copy = await StoreCopy.OfAsync(OldSqlite, postgres);
        await copy.QueryAsync("delete from event where position <= 10");
        await copy.QueryAsync("update meta set value = '10' where key = 'feed_floor'");
        await using var records = CreateStore(copy);
        await records.MigrateAsync(Cancel);

        Assert.True((await ReadAsync(records, positions)).Gone);
    }

    [Fact]
    public async Task An_old_cursor_continues_in_each_of_several_databases()
    {
        using var first = await StoreCopy.OfAsync(OldSqlite, postgres);
        using var second = await StoreCopy.OfAsync(OldSqlite, postgres);
        await first.QueryAsync("update meta set value = '0-511' where key = 'slots'");
        await second.QueryAsync("update meta set value = '512-1023' where key = 'slots'");
        await using var records = CreateStore(first, second);
        await records.MigrateAsync(Cancel);

        var read = await ReadAsync(records, "0.20;0.0");

        Assert.Equal([21, 1], read.Events.Select(item => item.Event.Position.Row));
    }

    private static Task<List<string>> TablesAsync(StoreCopy copy) => copy.QueryAsync(copy.Postgres is null ? SqliteTables : PostgresTables);

    private static RecordStore CreateStore(params StoreCopy[] copies)
        => new([.. copies.Select(copy => copy.CreateDatabase())], new RecordStoreOptions(), TimeProvider.System);

    private static Task<FeedRead> ReadAsync(RecordStore records, string positions)
    {
        var cursor = FeedCursor.TryParse(Base64Url.EncodeToString(Encoding.ASCII.GetBytes($"1;{positions}")));
        return records.ReadFeedAsync(cursor!, new FeedFilter(), limit: 1, Cancel);
    }

    private static async Task<DbConnection> BlockHalfwayAsync(StoreCopy copy)
    {
        var connection = await copy.ConnectAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = "begin; lock table record in share mode";
        await command.ExecuteNonQueryAsync(Cancel);
        return connection;
    }
}

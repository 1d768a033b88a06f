using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Actors.Tests.Storage;

[SecondTier]
[Collection(LongestFirst.Mark + nameof(PostgresDatabaseTests))]
public sealed partial class PostgresDatabaseTests(SharedPostgres postgres) : RecordDatabaseSpec
{
    private string _connectionString = "";

    public override async ValueTask InitializeAsync()
    {
        _connectionString = await postgres.CreateDatabaseAsync(Cancel);
        await base.InitializeAsync();
    }

    [Fact]
    public async Task Eight_nodes_that_start_at_once_migrate_once()
    {
        var empty = await postgres.CreateDatabaseAsync(Cancel);
        var nodes = Enumerable.Range(0, 8).Select(_ => On(empty)).ToArray();
        await Task.WhenAll(nodes.Select(node => node.MigrateAsync(SlotRange.All, Cancel)));
        await Task.WhenAll(nodes.Select((node, i) => node.CommitAsync([Insert(Key($"k{i}"))])));
        Assert.Equal(8, await nodes[0].CountAsync(new RecordQuery { Kind = Key("k").Kind }, Cancel));
        foreach (var node in nodes) await node.DisposeAsync();
    }

    [Fact]
    public async Task A_start_is_repeated_if_the_server_ends_its_idle_transaction()
    {
        var empty = await postgres.CreateDatabaseAsync(Cancel);
        await OpenStore.SqlAsync(empty, """
            create sequence public.attempts;
            create function public.end_first() returns event_trigger language plpgsql as $$
            begin
                if nextval('public.attempts') = 1 then raise exception 'idle-in-transaction timeout' using errcode = '25P03'; end if;
            end $$;
            create event trigger end_first on ddl_command_start execute function public.end_first();
            """);
        await using var database = On(empty);

        await database.MigrateAsync(SlotRange.All, Cancel);

        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert(Key("k"))]));
    }

    [Fact]
    public async Task A_database_of_a_newer_program_or_of_other_slots_or_none_is_refused()
    {
        await using var other = On(_connectionString);
        Assert.Contains("slots 0-1023", await RefusalAsync(other, new SlotRange(0, 511)), StringComparison.Ordinal);
        await ScalarAsync("update actors.meta set value = '999' where key = 'schema'");
        Assert.Contains("schema version 999", await RefusalAsync(other, SlotRange.All), StringComparison.Ordinal);
        await using var missing = On(_connectionString + "_missing");
        Assert.Contains("Create the database", await RefusalAsync(missing, SlotRange.All), StringComparison.Ordinal);
        Assert.Throws<ActorsSetupException>(() => new PostgresDatabase(new PostgresStorageOptions()));
        Assert.Throws<ActorsSetupException>(() => new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString, Lanes = 5 }));

        static async Task<string> RefusalAsync(PostgresDatabase database, SlotRange slots)
            => (await Assert.ThrowsAsync<ActorsSetupException>(() => database.MigrateAsync(slots, Cancel))).Message;
    }

    [Fact]
    [SagaScenario(41)]
    public async Task A_clock_an_hour_off_is_refused_unless_told()
    {
        var slow = new FakeTimeProvider(DateTimeOffset.UtcNow.AddHours(-1));
        await using var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString }, slow);
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => database.MigrateAsync(SlotRange.All, Cancel));
        Assert.Matches(@"has a clock 36\d\d s ahead of this machine's, but at most 60 s are allowed", refused.Message);
        await using var told = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString, AllowUnsafe = true }, slow);
        await told.MigrateAsync(SlotRange.All, Cancel);
    }

    [Fact]
    public async Task A_row_that_a_user_holds_locked_delays_its_own_unit_only()
    {
        var keys = Enumerable.Range(0, 20).Select(number => Key($"k{number:00}")).ToArray();
        await CommitAsync([.. keys.Select(key => Insert(key))]);
        await using var user = await ConnectAsync();
        await using var transaction = await user.BeginTransactionAsync(Cancel);
        await using var command = new NpgsqlCommand("select version from actors.record where key = 'k07' for share", user, transaction);
        Assert.Equal(1L, await command.ExecuteScalarAsync(Cancel));

        var results = await Database.CommitAsync([.. keys.Select(key => Update(key, 1))]);
        Assert.Equal(keys.Select((_, i) => i == 7 ? WriteResult.Busy : WriteResult.Committed), results);

        for (var version = 2; version < 12; version++)
        {
            var round = version;
            var held = Store.CommitAsync(Update(keys[7], 1));
            await CommitAsync([.. keys.Where(key => key != keys[7]).Select(key => Update(key, round))]);
            Assert.Equal(WriteResult.Busy, await held);
        }

        await transaction.CommitAsync(Cancel);
        Assert.Equal(WriteResult.Committed, await Store.CommitAsync(Update(keys[7], 1)));
        Assert.Equal(2, (await ReadAsync(keys[7])).Record!.Version);
    }

    [Fact]
    [SagaScenario(32)]
    public async Task A_unit_that_the_database_refuses_with_an_error_fails_alone()
    {
        await ScalarAsync("alter table actors.record add constraint no_poison check (state <> '\"poison\"')");
        var good = Store.CommitAsync(Insert(Key("a")));
        var bad = Store.CommitAsync(Insert(Key("b"), state: "\"poison\""));
        var batch = await Assert.ThrowsAsync<WritesFailedException>(() => Database.CommitAsync([Insert(Key("c")), Insert(Key("d"), state: "\"poison\""), Insert(Key("e"))]));
        Assert.Equal(WriteResult.Committed, await good);
        var failed = await Assert.ThrowsAsync<WriteFailedException>(() => bad);
        Assert.Contains("no_poison", failed.Message, StringComparison.Ordinal);
        Assert.Equal([WriteResult.Committed, WriteResult.Unknown, WriteResult.Committed], batch.Results);
        Assert.Equal([1], batch.Errors.Keys);
        Assert.Equal(3, await Store.CountAsync(new RecordQuery { Kind = Key("a").Kind }, Cancel));
    }

    [Fact]
    public async Task A_connection_killed_in_a_commit_leaves_whole_units_or_nothing()
    {
        var writes = Enumerable.Range(0, 200).Select(number => Key($"k{number:000}")).ToArray();
        await CommitAsync([.. writes.Select(key => Insert(key) with { Events = [new NewEvent("e", "{}")] })]);
        var versions = writes.ToDictionary(key => key, _ => 1L);
        var unknown = 0;
        // At least twenty rounds, and more if the machine was so fast or so slow that no kill met a commit.
        for (var round = 0; round < 20 || (unknown == 0 && round < 500); round++)
        {
            var committing = Database.CommitAsync([.. writes.Select(key => Update(key, versions[key]) with
            {
                Events = [new NewEvent("e", "{}")], Receipts = [Receipt($"r{versions[key] + 1}")],
            })]);
            await Task.Delay(TimeSpan.FromMilliseconds(round % 20 * 0.7), Cancel);
            await ScalarAsync("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'actors%' and datname = current_database() and state = 'active'");
            IReadOnlyList<WriteResult>? results = null;
            try
            {
                results = await committing;
            }
            catch (NpgsqlException)
            {
                unknown++;
            }

            // Pooled connections that were killed while idle are found broken on their next use.
            await Eventually.HoldsAsync(async () =>
            {
                try
                {
                    await Database.ReadAsync(writes, Cancel);
                    return true;
                }
                catch (NpgsqlException)
                {
                    return false;
                }
            });
            var read = await Database.ReadAsync(writes, Cancel);
            Assert.Single(read.Select(row => row.Record!.Version).Distinct());
            foreach (var row in read)
            {
                var version = row.Record!.Version;
                if (results is not null) Assert.Equal(versions[row.Record.Key] + 1, version);
                versions[row.Record.Key] = version;
            }

            var last = await Database.ReadReceiptsAsync(writes[0], [$"r{versions[writes[0]]}"], Cancel);
            Assert.Equal(versions[writes[0]] > 1, last.Receipt is not null);
            Assert.Null((await Database.ReadReceiptsAsync(writes[0], [$"r{versions[writes[0]] + 1}"], Cancel)).Receipt);
        }

        Assert.True(unknown > 0, "no kill met a commit");
        var events = await Database.ReadFeedAsync(default, new FeedFilter(), 100_000, Cancel);
        Assert.Equal(versions.Values.Sum(), events.Events.Count);
    }

    [Fact]
    public async Task A_hot_write_touches_no_index_and_walks_the_key()
    {
        var key = Key("a");
        await CommitAsync(Insert(key) with { Status = "open", Tags = ["x"], Due = DueChange.In(TimeSpan.FromHours(1)) });
        for (var version = 1; version <= 5; version++) await CommitAsync(Update(key, version, $"{version}") with { Status = "open", Tags = ["x"] });
        await CommitAsync(Update(key, 6) with { Status = "closed", Tags = ["x"] });
        // The server's sessions hand their counts in when they end.
        await Store.DisposeAsync();
        await Eventually.HoldsAsync(
            async () => await ScalarAsync("select n_tup_upd from pg_stat_user_tables where relname = 'record'") is 6L);
        Assert.Equal(5L, await ScalarAsync("select n_tup_hot_upd from pg_stat_user_tables where relname = 'record'"));
        Assert.Equal(0L, await ScalarAsync("select seq_tup_read from pg_stat_user_tables where relname = 'record'"));
    }

    [Fact]
    public async Task A_plan_made_while_the_table_was_tiny_still_looks_rows_up_when_it_has_grown()
    {
        const int rows = 5000;
        var (key, second, third) = (Key("z1"), Key("z2"), Key("z3"));
        var versions = (IVersionReader)Database;
        await CommitAsync(Insert(key), Insert(second), Insert(third));
        await ScalarAsync("analyze actors.record");
        for (var version = 1; version <= 4; version++) await WriteAndReadAsync(version);
        await ScalarAsync(
            $"""
            insert into actors.record select kind, 'k' || n, slot, 1, state, status, due_at, tags, updated_at
            from actors.record, generate_series(1, {rows}) n where key = 'z1'
            """);
        for (var version = 5; version <= 8; version++) await WriteAndReadAsync(version);
        await CommitAsync(Delete(key, 9));
        // The server's sessions hand their counts in when they end.
        await Store.DisposeAsync();
        await Eventually.HoldsAsync(
            async () => await ScalarAsync("select n_tup_del from pg_stat_user_tables where relname = 'record'") is 1L);
        Assert.InRange((long)(await ScalarAsync("select idx_tup_read from pg_stat_user_indexes where indexrelname = 'record_pkey'"))!, 1, rows / 2);

        // One key and several have different statements.
        async Task WriteAndReadAsync(int version)
        {
            await CommitAsync(Write(key));
            await Database.CommitAsync([Write(second), Write(third)]);
            Assert.Equal(version + 1, (await ReadAsync(key)).Record?.Version);
            Assert.Equal(version + 1, (await Store.ReadVersionAsync(key, Cancel)).Version);
            var several = await versions.ReadVersionsAsync([Key("missing"), third, second], Cancel);
            Assert.Equal([0, version + 1, version + 1], several.Select(read => read.Version));

            RecordWrite Write(RecordKey written) => Update(written, version) with { KeepsFacets = version % 2 == 0 };
        }
    }

    [Fact]
    public async Task Expired_receipts_in_the_way_are_replaced_and_purged()
    {
        var keys = Enumerable.Range(0, 50).Select(number => Key($"k{number:00}")).ToArray();
        await CommitAsync([.. keys.Select(key => Insert(key) with { Receipts = [Receipt("r") with { Retention = TimeSpan.FromMilliseconds(1) }] })]);
        await Eventually.HoldsAsync(async () => (await Store.ReadReceiptAsync(keys[^1], "r", Cancel)).Receipt is null);
        var results = await Database.CommitAsync([.. keys.Select((key, i) => Update(key, i == 3 ? 9 : 1) with { Receipts = [Receipt("r", "2")] })]);
        Assert.Equal(keys.Select((_, i) => i == 3 ? WriteResult.Conflict : WriteResult.Committed), results);
        await ScalarAsync("update actors.receipt set expires_at = now()");
        await Store.PurgeAsync(TimeSpan.FromHours(1), Cancel);
        Assert.Equal(0L, await ScalarAsync("select count(*) from actors.receipt"));
    }

    [Fact]
    public async Task A_flush_that_takes_longer_than_the_lock_timeout_holds_up_no_batch_beside_deletes()
    {
        // Half of a commit's time is the server's own pause before its flush.
        PostgresStorageOptions options = new()
        {
            ConnectionString = _connectionString + ";Options=-c commit_delay=50000 -c commit_siblings=0",
            LockTimeout = TimeSpan.FromMilliseconds(10),
        };
        await using var one = new PostgresDatabase(options);
        await using var two = new PostgresDatabase(options);
        await Task.WhenAll(ChurnAsync(one, "one"), ChurnAsync(two, "two")).WaitAsync(Eventually.DefaultTimeout, Cancel);

        static async Task ChurnAsync(PostgresDatabase database, string name)
        {
            for (var round = 0; round < 10; round++)
            {
                var keys = Enumerable.Range(0, 200).Select(i => Key($"{name}-{round}-{i:000}")).ToArray();
                var floors = (await database.ReadAsync(keys, Cancel)).Select(snapshot => snapshot.Floor).ToArray();
                var made = await database.CommitAsync([.. keys.Select((key, i) => Insert(key, floors[i]))]);
                // The other's deletes may have raised a floor since it was read.
                var there = Enumerable.Range(0, keys.Length).Where(i => made[i] == WriteResult.Committed).ToArray();
                Assert.All(made, result => Assert.True(result is WriteResult.Committed or WriteResult.Conflict, $"{result}"));
                Assert.All(await database.CommitAsync([.. there.Select(i => Delete(keys[i], floors[i] + 1))]), result => Assert.Equal(WriteResult.Committed, result));
            }
        }
    }

    [Theory]
    [InlineData("select from actors.slot_floor for update")]
    [InlineData("update actors.record set updated_at = now()")]
    public async Task A_silo_that_froze_while_it_sent_a_batch_holds_up_nobody(string sent)
    {
        await using var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString, CommandTimeout = TimeSpan.FromSeconds(2) });
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert(Key("a"))]));
        await using var frozen = await ConnectAsync("actors-commits");
        var half = await SendHalfAsync(frozen, sent);

        await Eventually.HoldsAsync(
            async () => (await database.CommitAsync([Update(Key("a"), 1)]))[0] == WriteResult.Committed,
            timeout: Eventually.DefaultTimeout);
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert(Key("b"))]));
        await Assert.ThrowsAnyAsync<Exception>(async () => await half.DisposeAsync());
    }

    [Fact]
    public async Task A_users_tool_that_writes_to_records_is_not_taken_for_a_silo_that_froze()
    {
        await using var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString, CommandTimeout = TimeSpan.FromSeconds(1) });
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert(Key("a"))]));
        await using var tool = await ConnectAsync("actors");
        var half = await SendHalfAsync(tool, "update actors.record set updated_at = now()");
        for (var i = 0; i < 10; i++)
        {
            Assert.Equal([WriteResult.Busy], await database.CommitAsync([Update(Key("a"), 1)]));
            await Task.Delay(100, Cancel);
        }

        await half.DisposeAsync();
    }

    [Fact]
    public async Task A_kind_whose_floors_a_failover_has_lost_can_be_inserted_and_removed_again()
    {
        await CommitAsync(Insert(Key("a")), Insert(Key("b")));
        await ScalarAsync("delete from actors.slot_floor");
        Assert.Equal(WriteResult.Conflict, await Store.CommitAsync(Insert(Key("c"))));
        await CommitAsync(Insert(Key("c")));
        await ScalarAsync("delete from actors.slot_floor");
        await CommitAsync(Delete(Key("a"), 1));
        Assert.Equal(2, (await ReadAsync(Key("a"))).Floor);
    }

    [Fact]
    [SagaScenario(33)]
    public async Task Lists_and_counts_that_take_long_leave_other_reads_their_connections()
    {
        await using var user = await ConnectAsync();
        await using var transaction = await user.BeginTransactionAsync(Cancel);
        await using var command = new NpgsqlCommand("lock table actors.record in access exclusive mode", user, transaction);
        await command.ExecuteNonQueryAsync(Cancel);
        var counts = Enumerable.Range(0, 20).Select(_ => Database.CountAsync(new RecordQuery { Kind = Key("a").Kind }, Cancel)).ToArray();
        await Database.FeedEndAsync(Cancel).WaitAsync(TimeSpan.FromSeconds(4), Cancel);
        await transaction.RollbackAsync(Cancel);
        Assert.All(await Task.WhenAll(counts), count => Assert.Equal(0, count));
    }

    [Fact]
    public async Task A_purge_reads_what_has_expired_and_little_else()
    {
        await ScalarAsync(
            "insert into actors.receipt select gen_random_uuid(), gen_random_uuid(), '', now() + case when n % 500 = 0 then -1 else 1 end * interval '1 hour' from generate_series(1, 10000) n");
        await Store.PurgeAsync(TimeSpan.FromHours(1), Cancel);
        Assert.Equal(9980L, await ScalarAsync("select count(*) from actors.receipt"));
        // The server's sessions hand their counts in when they end.
        await Store.DisposeAsync();
        await Eventually.HoldsAsync(
            async () => await ScalarAsync("select n_tup_del from pg_stat_user_tables where relname = 'receipt'") is 20L);
        Assert.InRange((long)(await ScalarAsync("select idx_tup_fetch from pg_stat_user_tables where relname = 'receipt'"))!, 0, 1000);
    }

    private protected override Task<IRecordDatabase> OpenAsync() => Task.FromResult<IRecordDatabase>(On(_connectionString));

    private static PostgresDatabase On(string connectionString) => new(new PostgresStorageOptions { ConnectionString = connectionString, ReadConnectionsMax = 2 });

    private async Task<NpgsqlConnection> ConnectAsync(string program = "test")
    {
        var connection = new NpgsqlConnection($"{_connectionString};Pooling=false;Application Name={program}");
        await connection.OpenAsync(Cancel);
        return connection;
    }

    // A copy whose rows do not come: as with half a batch, the server waits for its client in the middle of a transaction.
    private static async Task<TextWriter> SendHalfAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand($"begin; create temporary table t (n int); {sql}", connection);
        await command.ExecuteNonQueryAsync(Cancel);
        return await connection.BeginTextImportAsync("copy t from stdin", Cancel);
    }

    private async Task<object?> ScalarAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(Cancel);
    }
}

using System.Globalization;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Releases;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>How a PostgreSQL database gets the indexes of the queue and of versions, and which of them a query reads.</summary>
[SecondTier]
public sealed class RecordIndexTests(SharedPostgres postgres)
{
    private const string Released = "0.7.0/postgres.sql.gz";
    private const string Kind = "saga/mail";
    private const string Valid =
        """
        select relname from pg_index join pg_class c on c.oid = indexrelid
        where indisvalid and relname in ('record_ready', 'record_lane', 'record_unlisted', 'record_tags') order by 1
        """;

    private static readonly string[] Indexes = ["record_lane", "record_ready", "record_unlisted"];
    private static readonly QueueScan Front = new(Kind, Limit: 5);
    private static readonly RecordQuery OfOldVersion = new() { Kind = Kind, Status = "running", Tag = "version:1" };

    [Fact]
    public async Task A_large_store_starts_and_scans_before_it_has_the_indexes()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await copy.QueryAsync(
            $"""
            insert into record (kind, key, slot, version, state, status, tags, updated_at)
            select 'filler', n, 0, 1, repeat('x', 1900), '', array[]::text[], now()
            from generate_series(0, 2 * {RecordIndexes.SmallTableBytes} / 8192) n
            """);
        await using var store = new RecordStore([copy.CreateDatabase()], new RecordStoreOptions(), TimeProvider.System);
        await using (var user = await copy.ConnectAsync())
        {
            // A concurrent build waits for this snapshot.
            await using var command = user.CreateCommand();
            command.CommandText = "begin isolation level repeatable read; select 1";
            await command.ExecuteNonQueryAsync(Cancel);

            await store.MigrateAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
            await store.CommitAsync(Queued("a") with { Status = "running", Tags = ["version:1"] });

            var answer = await store.Queue.ScanAsync(0, [Front, Front with { Lane = "rare" }], Cancel);
            Assert.Equal(["a", "a"], answer.Found.Select(found => Assert.Single(found).Key));
            Assert.Equal(1, await store.CountAsync(OfOldVersion, Cancel));
            Assert.Empty(await copy.QueryAsync(Valid));
        }

        await Eventually.ReadAsync(() => copy.QueryAsync(Valid), valid => valid.SequenceEqual(Indexes));
    }

    [Fact]
    public async Task An_interrupted_build_is_repeated()
    {
        using var copy = await StoreCopy.EmptyAsync("postgres", postgres);
        await copy.MigrateAsync();
        Assert.Equal(Indexes, await copy.QueryAsync(Valid));
        await copy.QueryAsync("drop index record_lane; update pg_index set indisvalid = false where indexrelid = 'record_ready'::regclass");
        await using var database = copy.CreateDatabase();

        await database.MigrateAsync(SlotRange.All, Cancel);

        await Eventually.ReadAsync(() => copy.QueryAsync(Valid), valid => valid.SequenceEqual(Indexes));
    }

    [Fact]
    public async Task Tables_are_vacuumed_early_unless_an_operator_has_chosen_otherwise()
    {
        const string factors =
            "select relname || ' ' || split_part(o, '=', 2) from pg_class, unnest(reloptions) o where o like 'autovacuum%' order by 1";
        using var upgraded = await StoreCopy.OfAsync(Released, postgres);
        using var empty = await StoreCopy.EmptyAsync("postgres", postgres);
        await upgraded.QueryAsync("alter table record set (autovacuum_vacuum_scale_factor = 0.001)");

        await upgraded.MigrateAsync();
        await empty.MigrateAsync();

        Assert.Equal(["record 0.001", "record_tag 0.02"], await upgraded.QueryAsync(factors));
        Assert.Equal(["record 0.02", "record_tag 0.02"], await empty.QueryAsync(factors));
    }

    [Fact]
    public async Task A_row_without_tags_calls_no_function()
    {
        using var copy = await StoreCopy.EmptyAsync("postgres", postgres);
        await using var database = copy.CreateDatabase();
        await database.MigrateAsync(SlotRange.All, Cancel);
        await copy.QueryAsync(
            """
            create or replace function index_tags() returns trigger language plpgsql as 'begin raise ''called''; end';
            create or replace function unlisted_tag(text[]) returns text language plpgsql immutable as 'begin raise ''called''; end'
            """);
        var insert = Queued("a") with { Status = "job-scheduled" };
        var claim = insert with { Action = WriteAction.Update, ExpectedVersion = 1, Status = "job-running", Place = null };

        foreach (var write in new[] { insert, claim, claim with { Action = WriteAction.Delete, ExpectedVersion = 2 } })
        {
            Assert.Equal([WriteResult.Committed], await database.CommitAsync([write]));
        }

        await Assert.ThrowsAnyAsync<Exception>(() => database.CommitAsync([Queued("b") with { ExpectedVersion = 3, Tags = ["x"] }]));
    }

    [Fact]
    public async Task Queries_read_few_rows_of_a_large_table_and_scans_also_with_a_plan_for_a_tiny_one()
    {
        const int rows = 20_000;
        using var copy = await StoreCopy.EmptyAsync("postgres", postgres);
        await using (var store = new RecordStore([copy.CreateDatabase()], new RecordStoreOptions(), TimeProvider.System))
        {
            await store.MigrateAsync(Cancel);
            await store.CommitAsync(Queued("z") with { Status = "running", Tags = ["tag:rare", "version:1"] });
            await copy.QueryAsync("vacuum analyze record");
            await ScanAsync(store);

            // They come before the rare one in every order.
            await copy.QueryAsync(
                $"""
                insert into record (kind, key, slot, version, state, status, tags, updated_at, ready_at, lane)
                select '{Kind}', n, 0, 1, '', 'running', array['version:2'], now(), to_timestamp(-n), 'common'
                from generate_series(1, {rows}) n
                """);
            await ScanAsync(store);

            await copy.QueryAsync("analyze record");
            Assert.Single(await store.ListAsync(OfOldVersion, Cancel));
            Assert.Equal(100, (await store.ListAsync(OfOldVersion with { Tag = "version:2" }, Cancel)).Count);
            Assert.Single(await store.CountByStatusAsync(OfOldVersion with { Status = null }, Cancel));
            Assert.Equal(1, await store.CountAsync(new RecordQuery { Kind = Kind, Tag = "tag:rare" }, Cancel));
        }

        // A session reports its scans when it ends.
        const string sessions = "select pid from pg_stat_activity where datname = current_database() and application_name like 'actors%'";
        await Eventually.ReadAsync(() => copy.QueryAsync(sessions), open => open.Count == 0);
        var read = await copy.QueryAsync(
            """
            select seq_tup_read + (select sum(idx_tup_read) from pg_stat_user_indexes where relname = 'record')
            from pg_stat_user_tables where relname = 'record'
            """);
        Assert.InRange(long.Parse(read[0], CultureInfo.InvariantCulture), 1, rows / 10);

        static async Task ScanAsync(RecordStore store)
        {
            var end = Front with { After = new QueuePosition(DateTimeOffset.UnixEpoch, ""), SkippedLanes = ["common"] };
            var answer = await store.Queue.ScanAsync(0, [end, Front with { Lane = "rare" }, Front, Front with { Lane = "common" }], Cancel);
            Assert.Equal(["z", "z"], answer.Found.Take(2).Select(found => Assert.Single(found).Key));
        }
    }

    private static RecordWrite Queued(string key) => new()
    {
        Key = RecordKey.Create(Kind, key),
        Action = WriteAction.Insert,
        ExpectedVersion = 0,
        Place = new QueuePlace(DateTimeOffset.UnixEpoch, "rare"),
    };
}

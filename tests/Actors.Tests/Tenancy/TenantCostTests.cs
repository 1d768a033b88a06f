using System.Globalization;
using System.Runtime.CompilerServices;
using Actors.Storage;
using Actors.Storage.Queries;
using Actors.Storage.Sqlite;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Actors.Tests.Tenancy;

/// <summary>The database reads little for a small tenant beside a large one, and for a page of the large one.</summary>
public sealed class TenantCostTests(SharedPostgres postgres)
{
    private const int Large = 20_000;
    private const string Entities = "entity/purse";
    private const string Jobs = "saga/chore";
    private const string Index = "0123456789abcdef";

    private static readonly string[] Own = ["small-1", "small-2", "small-3"];

    [Theory]
    [InlineData("sqlite")]
    [SecondTierData("postgres")]
    public async Task Reads_cost_what_the_tenant_has(string provider)
    {
        using var copy = await StoreCopy.EmptyAsync(provider, postgres);
        await FillAsync(copy, Large);
        var before = await CountReadRowsAsync(copy);
        long steps = 0;

        await using (var database = copy.CreateDatabase())
        {
            await database.MigrateAsync(SlotRange.All, Cancel);
            if (database is SqliteDatabase sqlite) await sqlite.Lister.RunAsync(session => OnSteps(session, () => steps++), Cancel);
            await ReadAsSmallTenantAsync(database);
            await ReadPagesOfLargeTenantAsync(database);
        }

        // A single scan of the large tenant would exceed it.
        Assert.InRange(steps + await CountReadRowsAsync(copy) - before, 1, Large - 1);
    }

    [Theory]
    [InlineData("sqlite")]
    [SecondTierData("postgres")]
    public async Task A_large_tenant_finds_the_same_by_either_index(string provider)
    {
        using var copy = await StoreCopy.EmptyAsync(provider, postgres);
        await FillAsync(copy, large: 1500);
        await using var database = copy.CreateDatabase();
        await database.MigrateAsync(SlotRange.All, Cancel);
        var driver = IStoreDriver.Of(database);
        var entities = new RecordQuery { Kind = Entities, Status = "present", Viewer = "tenant:large" };
        var jobs = new RecordQuery { Kind = Jobs, Viewer = "tag:tenant:large", Limit = 1 };

        Assert.Equal(1501, await database.CountAsync(entities, Cancel));
        Assert.Equal(1501, (await driver.Entries.ReadAsync(AllEntries("tenant:large") with { Counts = true }, Cancel)).Count);
        Assert.Equal(1500, await database.CountAsync(jobs with { Tag = "tag:news" }, Cancel));
        Assert.Equal(1500, await driver.Starts!.CountAsync(Newest(jobs), Cancel));
        Assert.Equal(["large-1500"], KeysOf((await driver.Starts.ListAsync(Newest(jobs), Cancel)).Records));
    }

    private static async Task ReadAsSmallTenantAsync(IRecordDatabase database)
    {
        var driver = IStoreDriver.Of(database);
        var entities = new RecordQuery { Kind = Entities, Status = "present", Viewer = "tenant:small" };
        foreach (var query in new[] { entities, entities with { Tag = "news" }, entities with { Status = null } })
        {
            Assert.Equal(["open", .. Own], KeysOf(await database.ListAsync(query, Cancel)));
            Assert.Equal(4, await database.CountAsync(query, Cancel));
        }

        var found = await driver.Entries.ReadAsync(AllEntries("tenant:small") with { Counts = true, IsDescending = true }, Cancel);
        Assert.Equal([.. Own.Reverse(), "open"], KeysOf(found.Page.Records));
        Assert.Equal(4, found.Count);

        var jobs = new RecordQuery { Kind = Jobs, Tag = "tag:news", Viewer = "tag:tenant:small" };
        Assert.Equal(Own, KeysOf(await database.ListAsync(jobs, Cancel)));
        Assert.Equal(Own, KeysOf(await database.ListAsync(jobs with { Tag = null, Status = "job-scheduled" }, Cancel)));
        Assert.Equal(3, Assert.Single(await database.CountByStatusAsync(jobs, Cancel)).Count);
        Assert.Equal(Own.Reverse(), KeysOf((await driver.Starts!.ListAsync(Newest(jobs), Cancel)).Records));
        Assert.Equal(3, await driver.Starts.CountAsync(Newest(jobs), Cancel));
    }

    private static async Task ReadPagesOfLargeTenantAsync(IRecordDatabase database)
    {
        var driver = IStoreDriver.Of(database);
        var jobs = new RecordQuery { Kind = Jobs, Viewer = "tag:tenant:large", Limit = 10 };
        Assert.Equal(10, (await database.ListAsync(jobs with { Tag = "tag:news" }, Cancel)).Count);
        Assert.Empty(await database.ListAsync(jobs with { Status = "job-failed" }, Cancel));
        Assert.Equal(10, (await driver.Starts!.ListAsync(Newest(jobs), Cancel)).Records.Count);
        Assert.Equal(10, (await driver.Entries.ReadAsync(AllEntries("tenant:large"), Cancel)).Page.Records.Count);
    }

    private static StartQuery Newest(RecordQuery jobs) => new(jobs, ["job-scheduled"], RecordOrder.NewestFirst);

    private static EntryQuery AllEntries(string viewer)
        => new(Entities, Index, EntryTags.Values(Index), EntryTags.Values(Index) + EntryTags.Top) { Viewer = viewer, Limit = 10 };

    private static IEnumerable<string> KeysOf(IEnumerable<StoredRecord> rows) => rows.Select(row => row.Key.Key);

    /// <summary>Both tenants have entities and jobs with one tag. One entity and one job have no owner.</summary>
    private static async Task FillAsync(StoreCopy copy, int large)
    {
        await copy.MigrateAsync();
        var (begin, end, lead, now) = copy.Postgres is null ? ("json_array(", ")", "char(1)", "0") : ("array[", "]", "chr(1)", "now()");
        await copy.QueryAsync(
            $"""
            with recursive numbers (n) as (select 1 union all select n + 1 from numbers where n < {large}),
            owners (key, tag, n) as (
                select 'large-' || n, 'tenant:large', n from numbers
                union all select 'small-' || n, 'tenant:small', n from numbers where n <= 3
                union all select 'open', 'other', 1)
            insert into record (kind, key, slot, version, state, status, tags, updated_at, start)
            select '{Entities}', key, 0, 1, '', 'present', {begin}'news', tag, {lead} || '{Index}=' || key{end}, {now}, 0 from owners
            union all select '{Jobs}', key, 0, 1, '', 'job-scheduled', {begin}'tag:news', 'tag:' || tag{end}, {now}, n from owners
            """);
    }

    /// <summary>Returns 0 for SQLite. A session of PostgreSQL reports its reads when it ends.</summary>
    private static async Task<long> CountReadRowsAsync(StoreCopy copy)
    {
        if (copy.Postgres is null) return 0;
        const string sessions = "select pid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()";
        await Eventually.ReadAsync(() => copy.QueryAsync(sessions), open => open.Count == 0);
        var read = await copy.QueryAsync(
            "select (select sum(seq_tup_read) from pg_stat_user_tables) + (select sum(idx_tup_read) from pg_stat_user_indexes)");
        return long.Parse(read.Single(), CultureInfo.InvariantCulture);
    }

    /// <summary>Calls an action after every ten instructions of SQLite. Reading a row takes more.</summary>
    private static bool OnSteps(SqliteSession session, Action count)
    {
        SQLitePCL.raw.sqlite3_progress_handler(ConnectionOf(session).Handle, 10, Count, null);
        return true;

        int Count(object state)
        {
            count();
            return 0;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_connection")]
    private static extern ref SqliteConnection ConnectionOf(SqliteSession session);
}

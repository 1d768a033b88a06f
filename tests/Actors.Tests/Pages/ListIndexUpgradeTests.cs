using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Pages;

/// <summary>The indexes for lists are added to a PostgreSQL database of 0.2.0 while it is in use.</summary>
[SecondTier]
public sealed class ListIndexUpgradeTests(SharedPostgres postgres)
{
    private const string Released = "0.2.0/postgres.sql.gz";
    private const string Mark = "select value from meta where key = 'list_indexes'";
    private const string Kind = "entity/tagged";

    [Fact]
    public async Task An_open_transaction_delays_the_indexes_but_not_the_start_or_writes()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await copy.RunStepsAsync();
        await InsertAsync(copy, "before");
        await using var store = new RecordStore([copy.CreateDatabase()], new RecordStoreOptions(), TimeProvider.System);
        await using (var user = await copy.ConnectAsync())
        {
            await using var command = user.CreateCommand();
            command.CommandText = "begin; lock table record in row share mode";
            await command.ExecuteNonQueryAsync(Cancel);

            await store.MigrateAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
            await Eventually.HoldsAsync(async () => await store.CommitAsync(Tagged("during")) == WriteResult.Committed);

            Assert.Empty(await copy.QueryAsync(Mark));
            Assert.Equal(["before", "during"], await TaggedAsync(store));
        }

        await Eventually.ReadAsync(() => copy.QueryAsync(Mark), mark => mark.Count == 1);
        Assert.Equal(["before", "during"], await copy.QueryAsync($"select key from record_tag where kind = '{Kind}' order by key"));
    }

    [Fact]
    public async Task What_an_earlier_build_writes_is_found_by_its_tags()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await using var store = new RecordStore([copy.CreateDatabase()], new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(Cancel);
        await Eventually.ReadAsync(() => copy.QueryAsync(Mark), mark => mark.Count == 1);

        foreach (var key in (string[])["deleted", "kept", "retagged"]) await InsertAsync(copy, key);
        await copy.QueryAsync("delete from record where key = 'deleted'; update record set tags = '{y}' where key = 'retagged'");

        Assert.Equal(["kept"], await TaggedAsync(store));
        Assert.Equal(
            ["x kept", "y retagged"], await copy.QueryAsync($"select tag || ' ' || key from record_tag where kind = '{Kind}' order by 1"));
    }

    [Fact]
    public async Task An_interrupted_build_is_repeated()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await InsertAsync(copy, "kept");
        await copy.MigrateAsync();
        await copy.QueryAsync(
            """
            delete from meta where key = 'list_indexes'; delete from record_tag;
            update pg_index set indisvalid = false where indexrelid = 'record_start'::regclass
            """);
        await using var database = copy.CreateDatabase();

        await database.MigrateAsync(SlotRange.All, Cancel);

        await Eventually.ReadAsync(() => copy.QueryAsync(Mark), mark => mark.Count == 1);
        Assert.Equal(["True"], await copy.QueryAsync("select indisvalid from pg_index where indexrelid = 'record_start'::regclass"));
        Assert.Equal(["kept"], await copy.QueryAsync($"select key from record_tag where kind = '{Kind}'"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_user_with_rights_on_the_released_tables_only_can_start_write_and_list(bool isUpgraded)
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await copy.RunStepsAsync();
        var role = $"silo_{Guid.NewGuid():N}";
        await copy.QueryAsync(
            $"create role {role}; grant usage on schema actors to {role}; grant all on all tables in schema actors to {role}");
        if (isUpgraded) await copy.MigrateAsync();
        var asRole = new NpgsqlConnectionStringBuilder(copy.Postgres) { Options = $"-c role={role}" };
        var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = asRole.ConnectionString });
        await using var store = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System);

        await store.MigrateAsync(Cancel);
        await store.CommitAsync(Tagged("a"));

        Assert.Equal(["a"], await TaggedAsync(store));
    }

    private static RecordWrite Tagged(string key)
        => new() { Key = RecordKey.Create(Kind, key), Action = WriteAction.Insert, ExpectedVersion = 0, Tags = ["x"] };

    private static Task<List<string>> InsertAsync(StoreCopy copy, string key) => copy.QueryAsync(
        "insert into record (kind, key, slot, version, state, status, tags, updated_at) "
        + $"values ('{Kind}', '{key}', 0, 1, '', '', '{{x}}', now())");

    private static async Task<IEnumerable<string>> TaggedAsync(RecordStore store)
        => (await store.ListAsync(new RecordQuery { Kind = Kind, Tag = "x" }, Cancel)).Select(record => record.Key.Key);
}

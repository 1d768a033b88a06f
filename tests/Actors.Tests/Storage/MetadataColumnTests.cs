using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Releases;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Storage;

/// <summary>A store of 0.5.0 gets the column for the metadata of events, and stays open to that release.</summary>
[SecondTier]
public sealed class MetadataColumnTests(SharedPostgres postgres)
{
    private const string Released = "0.5.0/postgres.sql.gz";
    private const string Kind = "entity/marked";

    private static readonly NewEvent Traced = new("traced", "{}") { Metadata = """{"trace":"t"}""" };
    private static readonly NewEvent OfTenant = new("made", "{}") { Metadata = """{"context":{"tenant":"a"}}""", HasContext = true };

    [Theory]
    [InlineData("0.5.0/sqlite.db.gz")]
    [InlineData(Released)]
    public async Task Earlier_events_have_no_metadata(string released)
    {
        using var copy = await StoreCopy.OfAsync(released, postgres);
        var events = await copy.QueryAsync("select count(*) from event");

        await using var store = await OpenAsync(copy.CreateDatabase());
        await store.CommitAsync(Write("a", OfTenant));

        Assert.Equal([OfTenant.Metadata], await MetadataAsync(store, count: 1));
        Assert.Equal(events, await copy.QueryAsync("select count(*) from event where metadata is null"));
    }

    [Fact]
    public async Task A_long_reader_delays_only_the_events_that_have_a_context()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await using var backup = await copy.ConnectAsync();
        await using var command = backup.CreateCommand();
        command.CommandText = "begin; lock table event in access share mode";
        await command.ExecuteNonQueryAsync(Cancel);
        var database = copy.CreateDatabase();

        await using var store = await OpenAsync(database);
        await Eventually.HoldsAsync(async () => await store.CommitAsync(Write("a", Traced)) == WriteResult.Committed);
        await Assert.ThrowsAsync<StoreOverloadedException>(() => store.CommitAsync(Write("b", OfTenant)));

        command.CommandText = "commit";
        await command.ExecuteNonQueryAsync(Cancel);
        await Eventually.HoldsAsync(() => database.KeepsEventMetadata);
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(Write("b", OfTenant)));
        Assert.Equal([null, OfTenant.Metadata], await MetadataAsync(store, count: 2));
    }

    [Fact]
    public async Task A_silo_that_may_not_add_the_column_reads_the_contexts_that_another_one_writes()
    {
        using var copy = await StoreCopy.OfAsync(Released, postgres);
        await copy.RunStepsAsync();
        var role = $"silo_{Guid.NewGuid():N}";
        await copy.QueryAsync(
            $"create role {role}; grant usage on schema actors to {role}; grant all on all tables in schema actors to {role}");
        var asRole = new NpgsqlConnectionStringBuilder(copy.Postgres) { Options = $"-c role={role}" };
        var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = asRole.ConnectionString });
        await using var limited = await OpenAsync(database);
        await limited.CommitAsync(Write("a", Traced));
        Assert.Equal([null], await MetadataAsync(limited, count: 1));

        await using var owner = await OpenAsync(copy.CreateDatabase());
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => owner.CommitAsync(Write("b", OfTenant))) is null);

        Assert.Equal([null, OfTenant.Metadata], await MetadataAsync(limited, count: 2));
    }

    [Fact]
    public async Task Autovacuum_yields_to_the_column()
    {
        await using var server = await ServerCopies.StartAsync();
        var options = new PostgresStorageOptions { ConnectionString = server.ConnectionString };
        await using (var earlier = await OpenAsync(new PostgresDatabase(options))) await earlier.CommitAsync(Write("a", Traced));
        await StartEndlessAutovacuumAsync(server);
        var database = new PostgresDatabase(options);

        await using var store = await OpenAsync(database);

        await Eventually.HoldsAsync(() => database.KeepsEventMetadata);
    }

    /// <summary>Leaves the table without the column, and with a vacuum that sleeps after each of its thousands of pages.</summary>
    private static async Task StartEndlessAutovacuumAsync(PostgresServer server)
    {
        const string bloat =
            """
            alter table actors.event drop column metadata;
            alter table actors.event add column filler text default repeat('x', 1500);
            alter table actors.event set (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1,
                autovacuum_vacuum_threshold = 0, autovacuum_vacuum_scale_factor = 0);
            do $$ begin for i in 1..10000 loop update actors.event set filler = filler; end loop; end $$
            """;
        const string isVacuumed = "select count(*) from pg_stat_progress_vacuum where relid = 'actors.event'::regclass";
        await server.ExecuteAsync(bloat, Cancel);
        await server.ExecuteAsync("alter system set autovacuum_naptime = 1", Cancel);
        await server.ExecuteAsync("select pg_reload_conf()", Cancel);
        await Eventually.HoldsAsync(async () => await server.ScalarAsync("postgres", isVacuumed, Cancel) == "1");
    }

    private static RecordWrite Write(string key, NewEvent only)
        => new() { Key = RecordKey.Create(Kind, key), Action = WriteAction.Insert, ExpectedVersion = 0, Events = [only] };

    private static async Task<RecordStore> OpenAsync(IRecordDatabase database)
    {
        var store = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        return store;
    }

    private static async Task<IEnumerable<string?>> MetadataAsync(RecordStore store, int count)
    {
        var feed = await Eventually.ReadAsync(
            () => store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(Kind), 1000, Cancel), read => read.Events.Count == count);
        return feed.Events.Select(read => read.Event.Metadata);
    }
}

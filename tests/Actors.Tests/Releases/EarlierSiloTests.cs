using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Releases;

/// <summary>
/// The rules of "One release at a time" in src/Actors.Runtime/Cluster/README.md. A named session stands for an old silo. The fault tests
/// run a real one.
/// </summary>
[SecondTier]
public sealed class EarlierSiloTests(SharedPostgres postgres)
{
    private const string Last = "0.7.0/postgres.sql.gz";
    private const string Meta = "select key || '=' || value from meta order by key";
    private const string Version = "select value from meta where key = 'schema'";

    [Theory]
    [InlineData("0.1.0/postgres.sql.gz", "actors")]
    [InlineData(Last, "actors")]
    [InlineData(Last, "actors-commits")]
    [InlineData(Last, "actors-silo 0a1b2c3d4e5f 127.0.0.1:11111")]
    [InlineData(Last, "actors-node 0a1b2c3d4e5f 127.0.0.1:11111")]
    public async Task A_store_is_not_migrated_beneath_a_silo(string store, string session)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        var before = await copy.QueryAsync(Meta);
        await using var old = await ConnectAsync(copy.Postgres!, session);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(copy.MigrateAsync);

        Assert.Contains("silos of an earlier release use it from 127.0.0.1", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Stop all silos, front ends and .NET clients", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, await copy.QueryAsync(Meta));
    }

    [Theory]
    [InlineData("actors-start")]
    [InlineData("actors-membership")]
    [InlineData("actors-store")]
    [InlineData("psql")]
    public async Task Other_sessions_do_not_delay_the_migration(string session)
    {
        using var copy = await StoreCopy.OfAsync(Last, postgres);
        await using var other = await ConnectAsync(copy.Postgres!, session);

        await copy.MigrateAsync();

        Assert.Equal([$"{PostgresSchema.Latest}"], await copy.QueryAsync(Version));
    }

    [Fact]
    public async Task A_silo_in_the_second_database_keeps_the_first_unchanged()
    {
        using var first = await StoreCopy.OfAsync(Last, postgres);
        using var second = await StoreCopy.OfAsync(Last, postgres);
        var before = await first.QueryAsync(Meta);
        await using var old = await ConnectAsync(second.Postgres!, "actors");
        await using var store = new RecordStore([first.CreateDatabase(), second.CreateDatabase()], new(), TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => store.MigrateAsync(Cancel));

        Assert.Contains("silos of an earlier release", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, await first.QueryAsync(Meta));
    }

    [Fact]
    public async Task The_statement_in_the_refusal_ends_the_sessions_of_a_lost_machine()
    {
        using var copy = await StoreCopy.OfAsync(Last, postgres);
        await using var lost = await ConnectAsync(copy.Postgres!, "actors");
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(copy.MigrateAsync);

        await copy.QueryAsync(refusal.Message[refusal.Message.IndexOf("select ", StringComparison.Ordinal)..]);
        await UntilGoneAsync(copy, "actors");
        await copy.MigrateAsync();

        Assert.Equal([$"{PostgresSchema.Latest}"], await copy.QueryAsync(Version));
    }

    [Fact]
    public async Task A_silo_behind_PgBouncer_counts_until_it_leaves()
    {
        using var copy = await StoreCopy.OfAsync(Last, postgres);
        await using var pooler = await PgBouncerServer.TryStartAsync(copy.Postgres!, "pool_mode = session", Cancel);
        Assert.SkipWhen(pooler is null, ServerBinaries.PgBouncerMissing);
        await using (await ConnectAsync(pooler.ConnectionString, "actors"))
        {
            await Assert.ThrowsAsync<ActorsSetupException>(copy.MigrateAsync);
        }

        await UntilGoneAsync(copy, "actors");
        await copy.MigrateAsync();

        Assert.Equal([$"{PostgresSchema.Latest}"], await copy.QueryAsync(Version));
    }

    [Fact]
    public async Task New_silos_that_start_at_once_do_not_refuse_each_other()
    {
        using var copy = await StoreCopy.OfAsync(Last, postgres);
        var stores = Enumerable.Range(0, 4).Select(_ => new RecordStore([copy.CreateDatabase()], new(), TimeProvider.System)).ToList();
        try
        {
            await Task.WhenAll(stores.Select(store => store.MigrateAsync(Cancel))).WaitAsync(Eventually.DefaultTimeout, Cancel);

            Assert.Single(stores.DistinctBy(store => store.SharedIds));
        }
        finally
        {
            foreach (var store in stores) await store.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_new_silo_sets_no_mark_in_a_database_that_it_still_awaits()
    {
        using var copy = await StoreCopy.OfAsync(Last, postgres);
        await using var awaited = copy.CreateDatabase();
        IStoreDriver.Of(awaited).Member.Server!.Expect("");
        var marks = ((IMarkedDatabase)awaited).Marks;

        await Assert.ThrowsAsync<ActorsSetupException>(() => marks.KeepAsync("actors-silo new", TimeSpan.FromMinutes(1), Cancel));
        await copy.MigrateAsync();

        Assert.Equal([$"{PostgresSchema.Latest}"], await copy.QueryAsync(Version));
    }

    [Theory]
    [InlineData(Last)]
    [InlineData("0.7.0/paused-postgres.sql.gz")]
    public async Task The_migration_changes_the_token_but_not_the_epoch(string store)
    {
        using var copy = await StoreCopy.EmptyAsync("postgres", postgres);
        await copy.LoadAsync(Path.Combine(Recording.Folder, store), lastTransaction: 0);
        const string Epoch = "select coalesce((select value::bigint from meta where key = 'epoch'), 0)";
        var token = await copy.QueryAsync($"select {StoredFacts.TokenSql}");
        var epoch = await copy.QueryAsync(Epoch);

        await copy.MigrateAsync();

        Assert.NotEqual(token, await copy.QueryAsync($"select {StoredFacts.TokenSql}"));
        Assert.Equal(epoch, await copy.QueryAsync(Epoch));
    }

    private static Task<List<string>> UntilGoneAsync(StoreCopy copy, string session) => Eventually.ReadAsync(
        () => copy.QueryAsync($"select pid from pg_stat_activity where datname = current_database() and application_name = '{session}'"),
        sessions => sessions.Count == 0);

    private static async Task<NpgsqlConnection> ConnectAsync(string address, string session)
    {
        var connection = new NpgsqlConnection($"{address};Application Name={session};Pooling=false");
        await connection.OpenAsync(Cancel);
        return connection;
    }
}

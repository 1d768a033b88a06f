using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>A silo uses only the databases of its own store.</summary>
public sealed class MemberTests(SharedPostgres postgres)
{
    private const string HasSchema = "select to_regnamespace('actors') is not null";

    [Theory]
    [SecondTier]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    public async Task An_empty_database_in_the_place_of_a_member_is_refused_and_stays_empty(int place, bool hasMembers)
    {
        var addresses = await UsedStoreAsync();
        foreach (var address in hasMembers ? [] : addresses) await SqlAsync(address, "delete from actors.meta where key = 'members'");
        addresses[place] = await postgres.CreateDatabaseAsync(Cancel);

        Assert.Contains($"database '{NameOf(addresses[place])}', is empty", await RefusalAsync(addresses), StringComparison.Ordinal);
        Assert.Equal("False", await SqlAsync(addresses[place], HasSchema));
    }

    [Fact]
    [SecondTier]
    public async Task A_database_of_another_store_with_the_same_slots_is_refused()
    {
        var (ours, theirs) = (await UsedStoreAsync(), await UsedStoreAsync());
        var refusal = await RefusalAsync(ours[0], theirs[1]);
        Assert.Contains($"database '{NameOf(theirs[1])}', belongs to another store", refusal, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task A_database_that_is_listed_twice_is_refused_also_while_it_is_empty()
    {
        var empty = await postgres.CreateDatabaseAsync(Cancel);
        var refusal = await RefusalAsync(empty, empty.Replace("127.0.0.1", "localhost", StringComparison.Ordinal));
        Assert.Contains($"database '{NameOf(empty)}', is configured twice", refusal, StringComparison.Ordinal);
        Assert.Equal("False", await SqlAsync(empty, HasSchema));

        var used = await UsedStoreAsync();
        Assert.Contains("is configured twice", await RefusalAsync(used[0], used[0]), StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task Another_order_or_number_of_databases_is_refused_before_any_is_written()
    {
        var used = await UsedStoreAsync();
        var spare = await postgres.CreateDatabaseAsync(Cancel);
        Assert.Contains("same order", await RefusalAsync(used[1], used[0]), StringComparison.Ordinal);
        Assert.Contains("same order", await RefusalAsync(used[0]), StringComparison.Ordinal);
        Assert.Contains("same order", await RefusalAsync(spare, used[0], used[1]), StringComparison.Ordinal);
        Assert.Equal("False", await SqlAsync(spare, HasSchema));
    }

    [Fact]
    [SecondTier]
    public async Task A_first_start_that_was_killed_after_one_database_is_completed()
    {
        string[] addresses = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        await using (var first = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = addresses[0] }))
        {
            await first.MigrateAsync(SlotRange.Split(2)[0], Cancel);
        }

        await using var silo = await OnPostgresAsync(addresses);
        Assert.Equal(1, await silo.WriteAsync(KeyIn(1)));
    }

    [Fact]
    [SecondTier]
    public async Task Silos_that_create_a_store_at_once_and_write_at_once_all_start()
    {
        string[] addresses = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        var versions = await Task.WhenAll(Enumerable.Range(0, 6).Select(async n =>
        {
            await using var silo = await OnPostgresAsync(addresses);
            return await silo.WriteAsync($"silo{n}");
        }));
        Assert.All(versions, version => Assert.Equal(1, version));
    }

    [Fact]
    [SecondTier]
    public async Task With_one_database_down_a_silo_serves_the_other_and_later_both()
    {
        var addresses = await UsedStoreAsync();
        FeedCursor cursor;
        await using (var before = await OnPostgresAsync(addresses)) cursor = await before.Store.FeedEndAsync(Cancel);
        await using var away = new TcpProxy(LoopbackPorts.Next());

        await using var silo = await OnPostgresAsync(addresses[0], Through(addresses[1], away.Port));
        Assert.Equal(2, await silo.WriteAsync(KeyIn(0), "first"));
        await Assert.ThrowsAsync<ActorsSetupException>(() => silo.Store.ReadAsync(Key(KeyIn(1)), Cancel));
        var unsent = new RecordWrite { Key = Key(KeyIn(1)), Action = WriteAction.Update, ExpectedVersion = 1, State = "{}" };
        await Assert.ThrowsAsync<StoreOverloadedException>(() => silo.Store.CommitAsync(unsent));

        // "Gone" would stop every subscription.
        await Assert.ThrowsAsync<ActorsSetupException>(() => silo.ReadFeedAsync(cursor));
        var status = await silo.Port.DescribeAsync(Cancel);
        Assert.Equal([true, false], status.Databases.Select(database => database.Fault is null));

        away.LeadTo(PortOf(addresses[1]));
        Assert.Equal(2, await silo.WriteSoonAsync(KeyIn(1), "second"));
        Assert.Equal(["first", "second"], await silo.EventsAfterAsync(cursor));
    }

    [Fact]
    [SecondTier]
    public async Task A_database_that_was_down_and_returns_empty_is_not_used()
    {
        var addresses = await UsedStoreAsync();
        var empty = await postgres.CreateDatabaseAsync(Cancel);
        await using var away = new TcpProxy(LoopbackPorts.Next());
        await using var silo = await OnPostgresAsync(addresses[0], Through(empty, away.Port));

        away.LeadTo(PortOf(empty));
        var asked = $"select count(*) > 0 from pg_stat_activity where datname = '{NameOf(empty)}' and query like '%pg_class%'";
        await Eventually.HoldsAsync(async () => await SqlAsync(addresses[0], asked) == "True");
        await Assert.ThrowsAsync<ActorsSetupException>(() => silo.Store.ReadAsync(Key(KeyIn(1)), Cancel));
        Assert.Equal("False", await SqlAsync(empty, HasSchema));
    }

    [Fact]
    [SecondTier]
    public async Task A_running_silo_serves_nothing_from_a_database_that_was_emptied_or_got_another_store()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        var insert = await silo.DecideAsync("a");

        await PostgresServer.DropSchemaAsync(address, "actors", Cancel);
        var empty = await Assert.ThrowsAsync<ActorsSetupException>(() => silo.Store.ReadAsync(Key("a"), Cancel));
        Assert.Contains("is empty", empty.Message, StringComparison.Ordinal);

        await using var stranger = await OnPostgresAsync(address);
        var foreign = await Assert.ThrowsAsync<ActorsSetupException>(() => silo.Store.PurgeAsync(TimeSpan.Zero, Cancel));
        Assert.Contains("belongs to another store", foreign.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreOverloadedException>(() => silo.Store.CommitAsync(insert));
        Assert.Equal("0", await SqlAsync(address, "select count(*) + (select count(*) from actors.slot_floor) from actors.record"));
    }

    [Fact]
    [SecondTier]
    public async Task A_role_that_owns_only_its_empty_schema_starts_and_recovers()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var role = $"owner_{NameOf(address)}";
        await SqlAsync(address, $"create role {role} login; create schema actors authorization {role}");

        await using var silo = await OnPostgresAsync(new NpgsqlConnectionStringBuilder(address) { Username = role }.ToString());
        Assert.DoesNotContain("?", await SqlAsync(address, "select value from actors.meta where key = 'stamp'"), StringComparison.Ordinal);
        var epoch = await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        Assert.Equal(epoch + 1, await silo.WriteAsync("a"));
    }

    [Fact]
    public async Task A_missing_SQLite_file_beside_a_used_one_is_refused()
    {
        var folder = Directory.CreateTempSubdirectory("actors-members-");
        await using (var node = await OfAsync(TimeProvider.System, File("a"), File("b"))) await node.WriteAsync(KeyIn(0));
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => OfAsync(TimeProvider.System, File("a"), File("c")));
        Assert.Contains("c.db' is empty", refused.Message, StringComparison.Ordinal);
        folder.Delete(recursive: true);

        SqliteDatabase File(string name)
            => new(new SqliteStorageOptions { Path = Path.Combine(folder.FullName, $"{name}.db") }, TimeProvider.System);
    }

    private static string NameOf(string address) => new NpgsqlConnectionStringBuilder(address).Database!;

    private static int PortOf(string address) => new NpgsqlConnectionStringBuilder(address).Port;

    private static async Task<string> RefusalAsync(params string[] addresses)
        => (await Assert.ThrowsAsync<ActorsSetupException>(() => OnPostgresAsync(addresses))).Message;

    private async Task<string[]> UsedStoreAsync()
    {
        string[] addresses = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        await using var silo = await OnPostgresAsync(addresses);
        await silo.WriteAsync(KeyIn(0));
        await silo.WriteAsync(KeyIn(1));
        return addresses;
    }
}

using System.Text.Json.Nodes;
using Actors.Cluster;
using Actors.Storage;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>Trouble of a database shows before, or as soon as, it fails writes.</summary>
public sealed class UsageTests(SharedPostgres server)
{
    [Fact]
    public async Task A_full_SQLite_file_is_named_by_the_route_the_gauge_and_doctor_and_the_node_stays_ready()
    {
        using var place = await TestLocation.EmptyAsync(0, server);
        await using var file = (SqliteDatabase)place.Databases[0].CreateDatabase();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.Services.AddSingleton<IRecordDatabase>(file));
        var store = host.Services.GetRequiredService<RecordStore>();
        var gauges = host.Services.GetServices<IHostedService>().OfType<StoreGauges>().Single();
        var large = await new OpenStore(store).DecideAsync("large") with { State = new string('x', 100_000) };
        await file.OpenAsync((session, _) => session.Scalar("pragma max_page_count = 1"), Cancel);
        await Assert.ThrowsAsync<CommitUnknownException>(() => store.CommitAsync(large));

        var described = JsonNode.Parse(await host.Http.GetStringAsync(new Uri("/v1/store", UriKind.Relative), Cancel))!;
        Assert.True(described["databases"]![0]!["healthy"]!.GetValue<bool>());
        var findings = await host.Http.GetStringAsync(new Uri("/v1/findings", UriKind.Relative), Cancel);
        Assert.Matches("store-unwritable[^}]*Its disk is full. Free some space.", findings);
        await Eventually.StepAsync(() => gauges.Unwritable().Any(one => one.Value == 1), () => host.AdvanceAsync(WriteFailures.Memory));
        using var ready = await host.Http.GetAsync(new Uri("/readyz", UriKind.Relative), Cancel);
        Assert.True(ready.IsSuccessStatusCode);
    }

    [Fact]
    public void A_failure_is_forgotten_only_after_a_success_and_some_time()
    {
        var time = new FakeTimeProvider();
        var failures = new WriteFailures(time);
        failures.Failed("full");
        time.Advance(WriteFailures.Memory * 2);
        failures.Answered([WriteResult.Conflict]);
        Assert.Equal("full", failures.Fault);

        failures.Failed("full");
        failures.Answered([WriteResult.Committed]);
        Assert.Equal("full", failures.Fault);
        time.Advance(WriteFailures.Memory * 2);
        Assert.Null(failures.Fault);
    }

    [Fact]
    public async Task SQLite_counts_small_tables_and_estimates_a_large_one_with_gaps()
    {
        using var place = await TestLocation.FilledAsync(0, server);
        await place.QueryAsync("""
            with recursive n (i) as (select 1 union all select i + 1 from n where i < 40000)
            insert into receipt select randomblob(16), randomblob(16), hex(zeroblob(100)), 0 from n;
            delete from receipt where rowid < 30000 and rowid % 10 <> 0
            """);
        await using var store = await place.OpenAsync();

        var usage = await UsageOfAsync(store);

        Assert.Equal((40, 40), (usage.Records.Rows, usage.Events.Rows));
        Assert.InRange(usage.Receipts.Rows, 12_000, 14_000);
        Assert.InRange(usage.Receipts.Bytes, 13_000 * 250, 13_000 * 350);
        Assert.True(usage is { FreeBytes: > 0, WriteFault: null, OldestTransaction: null });
    }

    [Fact]
    [SecondTier]
    public async Task PostgreSQL_reports_sizes_and_a_full_disk()
    {
        using var place = await TestLocation.FilledAsync(1, server);
        await place.QueryAsync("""
            analyze;
            select pg_stat_reset();
            insert into record select (jsonb_populate_record(r, '{"key": "other"}')).* from record r limit 1;
            select pg_stat_force_next_flush();
            create function fail() returns trigger language plpgsql as $$ begin raise disk_full; end $$;
            create trigger fail before insert on record for each row execute function fail();
            """);
        await using var silo = new OpenStore(await place.OpenAsync());
        Assert.True(await UsageOfAsync(silo.Store) is { WriteFault: null, Records: { Rows: >= 40, Bytes: > 8192 }, Receipts.Rows: 0 });

        await Assert.ThrowsAsync<CommitUnknownException>(() => silo.WriteAsync("k"));

        Assert.Contains("disk is full", (await UsageOfAsync(silo.Store)).WriteFault);
    }

    [Fact]
    [SecondTier]
    public async Task A_read_only_PostgreSQL_shows_before_any_write_and_is_written_again_without_a_restart()
    {
        var address = await server.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        var name = new NpgsqlConnectionStringBuilder(address).Database;
        await SqlAsync(address, $"alter database \"{name}\" set default_transaction_read_only = on");
        var others = $"pg_stat_activity where datname = '{name}' and pid <> pg_backend_pid()";
        await SqlAsync(address, $"select pg_terminate_backend(pid) from {others}");

        await Eventually.ReadAsync(
            () => silo.Store.DescribeAsync(Cancel),
            status => status.Databases[0].Usage?.WriteFault?.Contains("read-only", StringComparison.Ordinal) is true);

        // The first write can meet a session that was ended. The second has a read-only one.
        for (var write = 0; write < 2; write++) await Assert.ThrowsAsync<CommitUnknownException>(() => silo.WriteAsync("k"));
        await SqlAsync($"{address};Database=postgres", $"alter database \"{name}\" reset default_transaction_read_only");
        await silo.WriteSoonAsync("k");
    }

    [Theory]
    [SecondTier]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_oldest_transaction_is_seen_also_if_the_server_hides_its_start(bool isHidden)
    {
        var address = await server.CreateDatabaseAsync(Cancel);
        var role = $"silo_{Guid.NewGuid():N}";
        var rights = isHidden ? "" : "in role pg_read_all_stats";
        await SqlAsync(address, $"create role {role} login {rights}; create schema actors authorization {role}");
        await using var silo = await OnPostgresAsync(new NpgsqlConnectionStringBuilder(address) { Username = role }.ToString());
        await using var user = new NpgsqlConnection($"{address};Pooling=false");
        await user.OpenAsync(Cancel);
        await using var begin = new NpgsqlCommand("begin isolation level repeatable read; select 1", user);
        await begin.ExecuteNonQueryAsync(Cancel);

        // The writes of other tests count too, but none stays open so long.
        await Eventually.ReadAsync(() => UsageOfAsync(silo.Store), usage => usage.OldestTransaction > TimeSpan.FromSeconds(0.5));
    }

    private static async Task<DatabaseUsage> UsageOfAsync(RecordStore store) => (await store.DescribeAsync(Cancel)).Databases[0].Usage!;
}

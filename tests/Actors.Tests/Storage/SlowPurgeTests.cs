using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>The age that a purge is given protects a subscription's events only at the time of the call.</summary>
[SecondTier]
public sealed class SlowPurgeTests(SharedPostgres postgres)
{
    private const string Events = "select string_agg(type, ' ' order by type) from actors.event";

    [Fact]
    public async Task An_event_that_reaches_the_age_during_a_purge_is_kept()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await silo.WriteAsync("a", "old");
        await silo.WriteAsync("a", "needed");

        const string reachAge = "update actors.event set at = now() where type = 'needed'";
        await HoldUpPurgeAsync(silo, address, "lock table actors.receipt in share mode", () => SqlAsync(address, reachAge));

        Assert.Equal("needed", await SqlAsync(address, Events));
    }

    [Fact]
    public async Task A_purge_that_reads_the_clock_late_leaves_the_events_to_the_next()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var options = new PostgresStorageOptions { ConnectionString = address };
        var log = new FakeLogger<PostgresDatabase>();
        await using var silo = await OfAsync(TimeProvider.System, new PostgresDatabase(options, time, log));
        await silo.WriteAsync("a", "old");

        await HoldUpPurgeAsync(silo, address, "lock table actors.meta", () =>
        {
            time.Advance(TimeSpan.FromMinutes(1));
            return Task.CompletedTask;
        });
        Assert.Equal("old", await SqlAsync(address, Events));
        Assert.Single(log.Collector.GetSnapshot(), line => line.Message.Contains("took 60 s to answer", StringComparison.Ordinal));

        await silo.Store.PurgeAsync(TimeSpan.Zero, Cancel);
        Assert.Equal("", await SqlAsync(address, Events));
    }

    private static async Task HoldUpPurgeAsync(OpenStore silo, string address, string takeLock, Func<Task> meanwhile)
    {
        await using var blocker = new NpgsqlConnection(address + PostgresServer.Patient);
        await blocker.OpenAsync(Cancel);
        await using var transaction = await blocker.BeginTransactionAsync(Cancel);
        await using var locking = new NpgsqlCommand(takeLock, blocker);
        await locking.ExecuteNonQueryAsync(Cancel);

        var purging = silo.Store.PurgeAsync(TimeSpan.Zero, Cancel);
        var waiting = $"select count(*) from pg_locks where not granted and {blocker.ProcessID} = any (pg_blocking_pids(pid))";
        await Eventually.ReadAsync(() => SqlAsync(address, waiting), count => count != "0");
        await meanwhile();
        await transaction.RollbackAsync(Cancel);
        await purging.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }
}

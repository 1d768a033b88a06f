using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>A commit of one statement has one snapshot. A trigger holds it in the middle, while others overtake it.</summary>
[SecondTier]
public sealed class SingleCommitTests(SharedPostgres postgres) : IAsyncLifetime
{
    private string _address = "";
    private PostgresDatabase _database = null!;
    private OpenStore _silo = null!;

    public async ValueTask InitializeAsync()
    {
        _address = await postgres.CreateDatabaseAsync(Cancel);
        _database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _address });
        _silo = await OfAsync(TimeProvider.System, _database);
        await _silo.WriteAsync("first");
    }

    public async ValueTask DisposeAsync()
    {
        await _silo.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task A_write_with_an_event_and_a_receipt_is_one_statement_without_arrays()
    {
        await SqlAsync(_address, "alter table actors.receipt add column statement text default current_query()");

        foreach (var key in new[] { "first", "new" })
        {
            var write = await _silo.DecideAsync(key, "made") with { Receipts = [new("id", Guid.Empty, "{}", TimeSpan.FromHours(1))] };
            Assert.Equal(WriteResult.Committed, await _silo.Store.CommitAsync(write));
        }

        const string plain = "select count(*) from actors.receipt where statement like '%actors.event%' and statement not like '%unnest%'";
        Assert.Equal("2", await SqlAsync(_address, plain));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    [InlineData(false, 2)]
    public async Task An_insert_sees_a_floor_that_a_delete_raises_after_its_snapshot(bool hasDeleteEnded, int writes)
    {
        var inserts = await Task.WhenAll(Enumerable.Range(0, writes).Select(number => _silo.DecideAsync($"late{number}")));
        await using var holder = await HoldAsync("before insert on actors.record");
        var commit = _database.CommitAsync(inserts);
        await UntilWaitingAsync("PgSleep");

        await RunAsync(holder, $"begin; update actors.slot_floor set floor = 7; {(hasDeleteEnded ? "commit" : "")}");
        await RunAsync(holder, "select pg_advisory_unlock(1)");
        if (!hasDeleteEnded)
        {
            await UntilWaitingAsync("transactionid");
            await RunAsync(holder, "commit");
        }

        Assert.All(await commit.WaitAsync(Eventually.DefaultTimeout, Cancel), result => Assert.Equal(WriteResult.Conflict, result));
    }

    [Fact]
    public async Task An_unfinished_statement_holds_later_events_back()
    {
        await using var other = await OnPostgresAsync(_address);
        var end = await other.Store.FeedEndAsync(Cancel);
        await using var holder = await HoldAsync("after insert on actors.event for each row when (new.type = 'early')");
        var early = _silo.WriteAsync("early", "early");
        await UntilWaitingAsync("PgSleep");

        await other.WriteAsync("late", "late");
        var before = await other.ReadFeedAsync(end);
        await RunAsync(holder, "select pg_advisory_unlock(1)");
        await early.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(["early", "late"], await other.EventsAfterAsync(before.Next));
    }

    private static async Task RunAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(Cancel);
    }

    // It polls, because a wait for a lock would end at the commit's lock timeout.
    private async Task<NpgsqlConnection> HoldAsync(string when)
    {
        var holder = new NpgsqlConnection(_address + PostgresServer.Patient);
        await holder.OpenAsync(Cancel);
        await RunAsync(holder, $"""
            create function public.hold() returns trigger language plpgsql as $$
            begin
                while not pg_try_advisory_xact_lock_shared(1) loop perform pg_sleep(0.01); end loop;
                return null;
            end $$;
            create trigger hold {when} execute function public.hold();
            select pg_advisory_lock(1);
            """);
        return holder;
    }

    private Task UntilWaitingAsync(string wait) => Eventually.HoldsAsync(async () => await SqlAsync(
        _address, $"select count(*) from pg_stat_activity where datname = current_database() and wait_event = '{wait}'") == "1");
}

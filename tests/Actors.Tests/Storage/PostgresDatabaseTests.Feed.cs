using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Storage;

public sealed partial class PostgresDatabaseTests
{
    [Fact]
    public async Task A_transaction_of_a_user_does_not_hold_the_feed_back()
    {
        await using var user = await ConnectAsync();
        await using var transaction = await user.BeginTransactionAsync(Cancel);
        await using var number = new NpgsqlCommand("select pg_current_xact_id()::text", user, transaction);
        await number.ExecuteScalarAsync(Cancel);
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("made", "{}")] });
        Assert.Single((await Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), 10, Cancel)).Events);
    }

    /// <summary>Another silo's commit stops after one of its statements, while others continue.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task An_unfinished_commit_holds_later_events_back_and_none_is_skipped(int statements)
    {
        string[] commit =
        [
            FeedOrder.Announce,
            "select pg_current_xact_id()::text",
            "insert into actors.event (kind, key, version, type, data) values ('lock', 'early', 1, 'early', '{}')",
        ];
        await using var silo = await ConnectAsync("actors-commits");
        await using var transaction = await silo.BeginTransactionAsync(Cancel);
        foreach (var statement in commit[..statements]) await RunAsync(statement);
        var end = await Store.FeedEndAsync(Cancel);
        await CommitAsync(Insert(Key("late")) with { Events = [new NewEvent("late", "{}")] });
        var before = await Store.ReadFeedAsync(end, new FeedFilter(), 10, Cancel);
        Assert.Empty(before.Events);
        foreach (var statement in commit[statements..]) await RunAsync(statement);
        Assert.Empty((await Store.ReadFeedAsync(before.Next, new FeedFilter(), 10, Cancel)).Events);
        await transaction.CommitAsync(Cancel);
        var after = await Store.ReadFeedAsync(before.Next, new FeedFilter(), 10, Cancel);
        Assert.Equal(["early", "late"], after.Events.Select(item => item.Event.Type).Order());

        async Task RunAsync(string statement)
        {
            await using var command = new NpgsqlCommand(statement, silo, transaction);
            await command.ExecuteNonQueryAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_silo_that_froze_while_it_sent_a_commit_does_not_hold_the_feed_back_for_long()
    {
        await using var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = _connectionString, CommandTimeout = TimeSpan.FromSeconds(2) });
        await using var frozen = await ConnectAsync("actors-commits");
        var half = await SendHalfAsync(frozen, FeedOrder.Announce);
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("made", "{}")] });
        var first = await database.ReadFeedAsync(default, new FeedFilter(), 10, Cancel);
        Assert.Empty(first.Events);
        await Eventually.HoldsAsync(
            async () => (await database.ReadFeedAsync(default, new FeedFilter(), 10, Cancel)).Events.Count == 1,
            timeout: Eventually.DefaultTimeout);
        await Assert.ThrowsAnyAsync<Exception>(async () => await half.DisposeAsync());
    }

    [Fact]
    public async Task A_backup_restored_on_another_server_keeps_its_events_before_new_ones()
    {
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("one", "1"), new NewEvent("two", "2")] });
        var cursor = (await Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), 1, Cancel)).Next;

        // That server has not come so far with its numbers.
        await ScalarAsync("update actors.event set txid = (txid::text::bigint + 1000000000)::text::xid8");
        await Database.MigrateAsync(SlotRange.All, Cancel);
        await CommitAsync(Update(Key("a"), 1) with { Events = [new NewEvent("three", "3")] });
        var read = await Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), 10, Cancel);
        Assert.Equal(["one", "two", "three"], read.Events.Select(item => item.Event.Type));
        Assert.True((await Store.ReadFeedAsync(cursor, new FeedFilter(), 10, Cancel)).Gone);
    }

    protected override async Task<IAsyncDisposable> DisturbFeedAsync(Task writing)
    {
        var ending = new CancellationTokenSource();
        var disturbing = Task.Run(() => LeaveTransactionsOpenAsync(ending.Token), Cancel);
        _ = writing.ContinueWith(_ => ending.CancelAsync(), Cancel, TaskContinuationOptions.None, TaskScheduler.Default);
        await Task.Yield();
        return new Disturbance(disturbing, ending);
    }

    // Transactions that take their number and stay open while others commit.
    private async Task LeaveTransactionsOpenAsync(CancellationToken ending)
    {
        await using var user = await ConnectAsync();
        while (!ending.IsCancellationRequested)
        {
            await using var transaction = await user.BeginTransactionAsync(Cancel);
            await using var command = new NpgsqlCommand("select pg_current_xact_id()::text", user, transaction);
            await command.ExecuteScalarAsync(Cancel);
            await Task.Delay(15, Cancel);
            await transaction.RollbackAsync(Cancel);
        }
    }

    private sealed class Disturbance(Task disturbing, CancellationTokenSource ending) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await ending.CancelAsync();
            await disturbing;
            ending.Dispose();
        }
    }
}

using System.Data;
using Actors.EntityFrameworkCore;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.EntityFramework;

public sealed class ConnectionBudgetTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConnectionBudget _budget;

    public ConnectionBudgetTests() => _budget = new ConnectionBudget(_clock, NullLogger.Instance);

    public void Dispose() => _budget.Dispose();

    [Fact]
    public async Task Two_hundred_databases_keep_no_more_connections_open_than_the_budget_has()
    {
        List<SqliteConnection> connections = [];

        for (var database = 0; database < 200; database++) connections.Add(await QueryAsync(new Borrower()));

        Assert.Equal(ConnectionBudget.ConnectionsMax, connections.Count(connection => connection.State == ConnectionState.Open));
    }

    [Fact]
    public async Task A_database_keeps_its_connection_from_one_sweep_to_the_next_and_no_longer()
    {
        var database = new Borrower();
        var connection = await QueryAsync(database);

        _clock.Advance(OutboxRelay.SweepPeriod);
        Assert.Same(connection, await QueryAsync(database));

        _clock.Advance(OutboxRelay.SweepPeriod * 2);
        Assert.Equal(ConnectionState.Closed, connection.State);
    }

    [Fact]
    public void Slow_databases_get_only_half_of_the_budget()
    {
        var slow = Take(40, () => new Borrower { IsSlow = true });

        var sound = Take(40, () => new Borrower());

        Assert.Equal((8, 8), (slow.Count(taking => taking.IsCompleted), sound.Count(taking => taking.IsCompleted)));
    }

    [Fact]
    public async Task A_database_that_answers_late_does_not_wait_behind_those_that_hang()
    {
        var late = new Borrower();
        var lease = await _budget.TakeAsync(late, Cancel);
        Take(40, () => new Borrower { IsSlow = true });
        _clock.Advance(TimeSpan.FromSeconds(5));

        lease.IsAnswered = true;
        _budget.Return(lease, isReusable: false);

        Assert.True(Take(1, () => late)[0].IsCompleted);
    }

    [Fact]
    public async Task A_slow_database_gets_a_connection_once_a_save_has_reached_it()
    {
        var recovered = new Borrower { IsSlow = true };
        Take(40, () => new Borrower { IsSlow = true });
        var waiting = Take(1, () => recovered)[0];

        _budget.NoteAnswer(recovered);

        Assert.True((await waiting.WaitAsync(Eventually.DefaultTimeout, Cancel)).IsFirst);
    }

    [Fact]
    public void A_busy_database_leaves_room_for_others()
    {
        var busy = new Borrower();
        Take(40, () => busy);

        var others = Take(7, () => new Borrower());

        Assert.All(others, taking => Assert.True(taking.IsCompleted));
    }

    [Fact]
    public async Task A_slow_query_is_revoked_only_when_another_database_waits()
    {
        var hanging = await Task.WhenAll(Take(ConnectionBudget.ConnectionsMax, () => new Borrower()));
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.DoesNotContain(hanging, lease => lease.Revoked.IsCancellationRequested);

        Take(1, () => new Borrower());
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Contains(hanging, lease => lease.Revoked.IsCancellationRequested);
    }

    [Fact]
    public async Task A_wait_that_is_cancelled_takes_no_connection()
    {
        var held = await Task.WhenAll(Take(ConnectionBudget.ConnectionsMax, () => new Borrower()));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _budget.TakeAsync(new Borrower(), new(canceled: true)));
        var next = _budget.TakeAsync(new Borrower(), Cancel);

        _budget.Return(held[0], isReusable: false);

        await next.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    private List<Task<ConnectionLease>> Take(int count, Func<Borrower> borrower)
        => [.. Enumerable.Range(0, count).Select(_ => _budget.TakeAsync(borrower(), Cancel))];

    private async Task<SqliteConnection> QueryAsync(Borrower database)
    {
        var lease = await _budget.TakeAsync(database, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        var connection = (SqliteConnection)(lease.Connection ??= new SqliteConnection("Data Source=:memory:"));
        await connection.OpenAsync(Cancel);
        _budget.Return(lease, isReusable: true);
        return connection;
    }
}

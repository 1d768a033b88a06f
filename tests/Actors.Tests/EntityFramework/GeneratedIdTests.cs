using System.Data.Common;
using Actors.Jobs;
using Actors.Sagas;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.Tests.EntityFramework;

/// <summary>Messages and results get the ids that the database generates. No host is needed for that.</summary>
public sealed class GeneratedIdTests : IDisposable
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly FailingInsert _fault = new();
    private readonly Store _db;

    public GeneratedIdTests()
    {
        _connection.Open();
        var options = new DbContextOptionsBuilder().UseSqlite(_connection, sqlite => sqlite.ExecutionStrategy(needs => new Retries(needs)));
        _db = new Store(options.AddInterceptors(_fault).Options);
        _db.Database.EnsureCreated();
    }

    private (int Orders, int Jobs) Stored => (_db.Set<Order>().Count(), _db.GetEnqueuedJobs<Mail>().Count);

    public void Dispose()
    {
        _db.Dispose();
        _connection.Dispose();
    }

    [Fact]
    public async Task A_lambda_that_returns_a_value_task_is_waited_for()
    {
        await _db.SaveWithMessagesAsync(() => PublishAsync(), Cancel);
        Assert.Equal((0, 1), Stored);

        await _db.SaveWithMessagesAsync(() => CountAsync(), Cancel);
        Assert.Equal((0, 2), Stored);

        async ValueTask PublishAsync() => await CountAsync();

        async ValueTask<int> CountAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Cancel);
            _db.Enqueue(new Mail(1));
            return 1;
        }
    }

    [Fact]
    public async Task A_lambda_that_awaits_is_waited_for()
    {
        var order = _db.Add(new Order()).Entity;

        await _db.SaveWithMessagesAsync(
            async () =>
            {
                await Task.Yield();
                _db.Enqueue(new Mail(order.Id));
            },
            Cancel);

        Assert.Equal((1, 1), Stored);
    }

    [Fact]
    public async Task A_message_gets_the_id_of_its_row_in_its_input_and_its_key()
    {
        var order = _db.Add(new Order()).Entity;

        await _db.SaveWithMessagesAsync(() => _db.Enqueue(new Mail(order.Id), new JobOptions { Key = $"mail-{order.Id}" }), Cancel);

        var job = Assert.Single(_db.GetEnqueuedJobs<Mail>());
        Assert.Equal((1, "mail-1"), (job.Input.OrderId, job.Id));
    }

    [Fact]
    public async Task The_in_memory_provider_needs_no_transaction()
    {
        await using var db = new Store(new DbContextOptionsBuilder().UseInMemoryDatabase($"{Guid.NewGuid()}").Options);
        var order = db.Add(new Order()).Entity;

        await db.SaveWithMessagesAsync(() => db.Enqueue(new Mail(order.Id)), Cancel);

        Assert.Equal(1, Assert.Single(db.GetEnqueuedJobs<Mail>()).Input.OrderId);
    }

    [Fact]
    public async Task A_transient_failure_of_the_rows_is_retried()
    {
        _fault.Table = "Order";

        await SaveOrderAsync();

        Assert.Equal((1, 1), Stored);
    }

    [Fact]
    public async Task A_failure_of_the_messages_stores_nothing_and_leaves_nothing_to_save()
    {
        _fault.Table = "actors_outbox";

        await Assert.ThrowsAsync<DbUpdateException>(SaveOrderAsync);
        await _db.SaveChangesAsync(Cancel);

        Assert.Equal((0, 0), Stored);
    }

    [Fact]
    public async Task A_transaction_of_the_application_decides_about_both_saves()
    {
        await _db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var undone = await _db.Database.BeginTransactionAsync(Cancel);
            await SaveOrderAsync();
            Assert.Equal((1, 1), Stored);
        });

        Assert.Equal((0, 0), Stored);
    }

    [Fact]
    public async Task A_step_and_its_repeat_return_the_id_of_its_row()
    {
        int[] ids = [await PlaceAsync(), await PlaceAsync()];

        Assert.Equal([1, 1], ids);
        Assert.Equal((1, 0), Stored);

        Task<int> PlaceAsync() => _db.ExecuteOnceAsync(
            new StepInvocation { IdempotencyKey = "step" }, () => Task.FromResult(_db.Add(new Order()).Entity), order => order.Id, Cancel);
    }

    private Task SaveOrderAsync()
    {
        var order = _db.Add(new Order()).Entity;
        return _db.SaveWithMessagesAsync(() => _db.Enqueue(new Mail(order.Id)), Cancel);
    }

    private sealed class Store(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors().Entity<Order>();
    }

    private sealed class Order
    {
        public int Id { get; set; }
    }

    private sealed record Mail(int OrderId);

    private sealed class Retries(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, 2, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }

    /// <summary>Fails the next insert into a table.</summary>
    private sealed class FailingInsert : DbCommandInterceptor
    {
        internal string? Table { get; set; }

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command,
            CommandEventData eventData,
            InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            if (!command.CommandText.StartsWith($"INSERT INTO \"{Table}\"", StringComparison.Ordinal)) return new(result);
            Table = null;
            throw new TimeoutException();
        }
    }
}

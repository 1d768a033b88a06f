using System.Diagnostics.Metrics;
using Actors.EntityFrameworkCore;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.EntityFramework;

/// <summary>What the outbox promises on every database.</summary>
public abstract class OutboxSpec(BooksHost app)
{
    private ActorsClient Client => app.Host.Client;

    [Fact]
    public async Task A_save_starts_and_signals_a_saga_with_its_rows()
    {
        await app.SaveAsync(books =>
        {
            books.Lines.Add(new Line { Text = "order" });
            books.StartSaga("with-rows", new Claim("shipped"), ["web"]);
            books.SignalSaga<Settle>("with-rows", "approved", new Approval(new string('a', 100)));
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);

        var saga = await Client.Sagas.Get<Settle>("with-rows").DescribeAsync(Cancel);
        Assert.Equal((SagaStatus.Completed, "web", "outbox"), (saga.Status, saga.Tags.Single(), saga.StartedBy));
        Assert.Equal(1, await app.CountLinesAsync("order"));
        Assert.Equal(0, await CountMessagesAsync("with-rows"));
    }

    [Fact]
    public async Task A_message_is_delivered_with_the_id_that_its_save_has_generated()
    {
        await using var books = app.NewContext();
        var line = books.Lines.Add(new Line { Text = "numbered" }).Entity;

        await books.SaveWithMessagesAsync(() => books.SendCommand("numbered", new Append($"{line.Id}")), Cancel);
        await app.Host.SettleAsync(cancellationToken: Cancel);

        var stored = await books.Lines.AsNoTracking().SingleAsync(row => row.Text == "numbered", Cancel);
        Assert.Equal([$"{stored.Id}"], await app.EntriesAsync("numbered"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_is_delivered_without_waiting_for_a_sweep(bool inTransaction)
    {
        var journal = $"prompt-{inTransaction}";
        await using var books = app.NewContext();
        books.SendCommand(journal, new Append("a"));
        books.ChangeTracker.Entries<OutboxMessage>().Single().Entity.DueAt += 300_000;
        await (inTransaction ? InTransactionAsync(books, commits: true) : books.SaveChangesAsync(Cancel));

        Assert.Equal(["a"], await Eventually.ReadAsync(() => app.EntriesAsync(journal), entries => entries.Length > 0));
    }

    [Fact]
    public async Task A_rollback_sends_nothing()
    {
        await using (var books = app.NewContext())
        {
            books.SendCommand("rolled-back", new Append("lost"));
            await InTransactionAsync(books, commits: false);
        }

        await app.SaveAsync(books => books.SendCommand("rolled-back", new Append("kept")));
        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["kept"], await app.EntriesAsync("rolled-back"));
    }

    [Fact]
    public async Task A_sweep_delivers_what_a_lost_process_has_saved()
    {
        using var lost = app.NewInstance();
        await SaveAsync(lost, books => books.SendCommand("orphan", new Append("a")));

        await Eventually.HoldsAsync(async () => await app.EntriesAsync("orphan") is ["a"]);
    }

    [Fact]
    public async Task Messages_of_one_save_keep_their_order_however_the_database_numbers_them()
    {
        using var lost = app.NewInstance();
        await SaveAsync(lost, books =>
        {
            foreach (var text in (string[])["a", "b", "c"]) books.SendCommand("renumbered", new Append(text));
            var sequence = -1000;
            foreach (var entry in books.ChangeTracker.Entries<OutboxMessage>().OrderBy(entry => entry.Entity.Body).ToList())
            {
                entry.Property(message => message.Sequence).CurrentValue = sequence--;
                entry.Property(message => message.Sequence).IsTemporary = false;
            }
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["a", "b", "c"], await app.EntriesAsync("renumbered"));
    }

    [Fact]
    public async Task Instances_that_race_for_one_target_deliver_each_message_once_and_in_order()
    {
        using var second = app.NewInstance();
        using var third = app.NewInstance();
        await second.StartAsync(Cancel);
        await third.StartAsync(Cancel);
        string[] texts = [.. Enumerable.Range(0, 24).Select(number => $"{number}")];
        foreach (var (turn, pair) in texts.Chunk(2).Index())
        {
            if (turn % 4 == 0) app.Host.LoseReply("raced");
            var instance = turn % 2 == 0 ? second : third;
            await SaveAsync(instance, books => Array.ForEach(pair, text => books.SendCommand("raced", new Append(text))));
        }

        await Eventually.StepAsync(
            async () => await CountMessagesAsync("raced") == 0, () => app.Host.SettleAsync(cancellationToken: Cancel));
        await second.StopAsync(Cancel);
        await third.StopAsync(Cancel);

        Assert.Equal(texts, await app.EntriesAsync("raced"));
    }

    [Fact]
    public async Task A_refused_message_blocks_only_its_target_and_shows_until_it_is_retried()
    {
        await Client.Entities.Get<Journal>("blocked").ExecuteAsync(new SetClosed(true), cancellationToken: Cancel);
        var meters = app.Host.Services.GetRequiredService<IMeterFactory>();
        using var gauge = new MetricCollector<double>(meters, "Actors.EntityFrameworkCore", "actors.outbox.failed");
        await app.SaveAsync(books =>
        {
            books.SendCommand("blocked", new Append("a"));
            books.SendCommand("blocked", new Append("b"));
            books.SendCommand("beside", new Append("c"));
        });

        var failed = await FailedAsync("blocked");
        Assert.Equal(("entity/journal/blocked", "append", "closed"), (failed.Target, failed.Name, failed.ErrorCode));
        Assert.Equal(["c"], await app.EntriesAsync("beside"));
        Assert.Equal(HealthStatus.Degraded, (await HealthOfAsync(app.Host.Services)).Status);
        await Eventually.StepAsync(() => Reads(gauge, 1), () => app.Host.AdvanceAsync(TimeSpan.FromMinutes(1)));

        await Client.Entities.Get<Journal>("blocked").ExecuteAsync(new SetClosed(false), cancellationToken: Cancel);
        await app.Outbox.RetryAsync(failed.Id, Cancel);
        await Eventually.HoldsAsync(async () => await CountMessagesAsync("blocked") == 0);
        Assert.Equal(["a", "b"], await app.EntriesAsync("blocked"));
        Assert.Equal(HealthStatus.Healthy, (await HealthOfAsync(app.Host.Services)).Status);
        Assert.False(await app.Outbox.RetryAsync(failed.Id, Cancel));
    }

    [Fact]
    public async Task Dropping_a_message_lets_the_next_one_pass()
    {
        await Client.Entities.Get<Journal>("dropped").ExecuteAsync(new SetClosed(true), cancellationToken: Cancel);
        await app.SaveAsync(books =>
        {
            books.SendCommand("dropped", new Append("a"));
            books.SendCommand("dropped", new SetClosed(false));
            books.SendCommand("dropped", new Append("b"));
        });

        Assert.True(await app.Outbox.DropAsync((await FailedAsync("dropped")).Id, Cancel));

        await Eventually.HoldsAsync(async () => await CountMessagesAsync("dropped") == 0);
        Assert.Equal(["b"], await app.EntriesAsync("dropped"));
    }

    [Fact]
    public async Task A_signal_that_is_refused_for_good_stays_listed_and_lets_later_ones_pass()
    {
        await app.SaveAsync(books =>
        {
            books.StartSaga("passed", new Meal("pizza"));
            books.SignalSaga<Deliver>("passed", "accepted", new Approval("ada"));
            books.SignalSaga<Deliver>("passed", "accepted", new Approval("bob"));
            books.SignalSaga<Deliver>("passed", "delivered", new Approval("eve"));
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);
        await app.Host.AdvanceAsync(TimeSpan.FromMinutes(6));

        var failed = await FailedAsync("passed");
        await app.Outbox.RetryAsync(failed.Id, Cancel);
        var retried = await FailedAsync("passed");
        await app.Outbox.DropAsync(failed.Id, Cancel);

        Assert.Equal(SagaStatus.Completed, (await Client.Sagas.Get<Deliver>("passed").DescribeAsync(Cancel)).Status);
        Assert.Equal(("signal-refused", 1), (failed.ErrorCode, failed.Attempts));
        Assert.Equal(("signal-refused", 2), (retried.ErrorCode, retried.Attempts));
    }

    [Fact]
    public async Task An_early_signal_does_not_block_the_start_of_its_saga()
    {
        await app.SaveAsync(books => books.SignalSaga<Settle>("early", "approved", new Approval("ada")));
        Assert.Equal("not-found", (await FailedAsync("early")).ErrorCode);

        await app.SaveAsync(books => books.StartSaga("early", new Claim("early")));

        await Eventually.StepAsync(
            async () => await app.CountLinesAsync("early") == 1, () => app.Host.AdvanceAsync(TimeSpan.FromMinutes(5)));
    }

    [Theory]
    [InlineData("old-start", 2)]
    [InlineData("old-command", 30)]
    public async Task A_message_that_its_target_may_have_forgotten_waits_for_an_operator(string id, int days)
    {
        await app.SaveAsync(books =>
        {
            if (id == "old-start") books.StartSaga(id, new Claim(id));
            else books.SendCommand(id, new Append("a"));
            books.ChangeTracker.Entries<OutboxMessage>().Single().Entity.Since -= (long)TimeSpan.FromDays(days).TotalMilliseconds;
        });

        var failed = await FailedAsync(id);
        Assert.Equal("message-too-old", failed.ErrorCode);
        await app.Outbox.RetryAsync(failed.Id, Cancel);
        await Eventually.HoldsAsync(async () => await CountMessagesAsync(id) == 0);
    }

    [Fact]
    public async Task A_waiting_command_does_not_bring_back_a_purged_entity()
    {
        await Client.Entities.Get<Journal>("purged").ExecuteAsync(new SetClosed(true), cancellationToken: Cancel);
        await app.SaveAsync(books => books.SendCommand("purged", new Append("personal")));
        var waiting = await FailedAsync("purged");
        await app.Host.AdvanceAsync(TimeSpan.FromSeconds(1));

        await Client.Entities.PurgeAsync("journal", "purged", cancellationToken: Cancel);

        await Eventually.StepAsync(
            async () => (await FailedAsync("purged")).ErrorCode == "target-purged", () => app.Host.AdvanceAsync(TimeSpan.FromMinutes(5)));
        Assert.Empty(await app.EntriesAsync("purged"));
        Assert.True(await app.Outbox.DropAsync(waiting.Id, Cancel));
    }

    [Fact]
    public async Task A_process_without_a_silo_shows_an_unknown_saga_as_a_failed_message()
    {
        using var client = app.NewInstance();
        await SaveAsync(client, books => books.StartSaga<Unregistered>("unknown", new Approval("ada")));

        var failed = await FailedAsync("unknown");
        Assert.Equal("unknown-saga-definition", failed.ErrorCode);
        Assert.Contains("settle", failed.ErrorDetail);
        await app.Outbox.DropAsync(failed.Id, Cancel);
    }

    [Fact]
    public async Task A_missing_table_is_logged_and_degrades_the_health_check()
    {
        using var unmigrated = app.NewInstance(await app.CreateDatabaseAsync());
        await unmigrated.StartAsync(Cancel);

        var log = unmigrated.Services.GetFakeLogCollector();
        await Eventually.HoldsAsync(
            () => log.GetSnapshot().Any(line => line.Level == LogLevel.Error && line.Message.Contains("migration")));
        var health = await HealthOfAsync(unmigrated.Services);
        await unmigrated.StopAsync(Cancel);

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("actors_outbox", health.Exception!.Message);
    }

    internal static async Task SaveAsync(IHost instance, Action<Books> change)
    {
        await using var scope = instance.Services.CreateAsyncScope();
        var books = scope.ServiceProvider.GetRequiredService<Books>();
        change(books);
        await books.SaveChangesAsync(Cancel);
    }

    private static bool Reads(MetricCollector<double> gauge, double value)
    {
        gauge.RecordObservableInstruments();
        return gauge.LastMeasurement?.Value == value;
    }

    private static Task InTransactionAsync(Books books, bool commits) => books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        await books.SaveChangesAsync(Cancel);
        if (commits) await transaction.CommitAsync(Cancel);
    });

    private static async Task<HealthReportEntry> HealthOfAsync(IServiceProvider services)
    {
        var report = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel);
        return report.Entries["actors-outbox-Books"];
    }

    private async Task<OutboxMessage> FailedAsync(string id) => Assert.Single(await app.FailedAsync(id));

    private async Task<int> CountMessagesAsync(string id)
    {
        await using var books = app.NewContext();
        return await books.Set<OutboxMessage>().CountAsync(message => message.Target.EndsWith("/" + id), Cancel);
    }
}

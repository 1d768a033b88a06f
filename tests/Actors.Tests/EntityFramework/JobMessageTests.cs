using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.EntityFramework;

/// <summary>Jobs and contexts in the outbox.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class JobMessageTests(SqliteBooks app)
{
    [Fact]
    public async Task Each_job_runs_in_the_context_of_its_own_call()
    {
        await app.SaveAsync(books =>
        {
            using (ActorsContext.Set("tenant", " of acme"))
            {
                books.Enqueue(new Memo("own"));
                books.Enqueue(new Memo("own"));
            }

            books.Enqueue(new Memo("own"));
        });

        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal((2, 1), (await app.CountLinesAsync("own of acme"), await app.CountLinesAsync("own")));
    }

    [Fact]
    public async Task A_message_from_the_table_does_not_get_the_context_of_who_delivers_it()
    {
        using var lost = app.NewReleasedInstance(app.UseDatabase);
        await using var books = ActivatorUtilities.CreateInstance<ReleasedBooks>(lost.Services);
        books.Enqueue(new Memo("swept"));
        await books.SaveChangesAsync(Cancel);

        using (ActorsContext.Set("tenant", " of another")) await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(1, await app.CountLinesAsync("swept"));
    }

    [Fact]
    public void A_model_without_the_column_refuses_a_context()
    {
        using var instance = app.NewReleasedInstance(app.UseDatabase);
        using var books = ActivatorUtilities.CreateInstance<ReleasedBooks>(instance.Services);
        using var tenant = ActorsContext.Set("tenant", "acme");

        var refusal = Assert.Throws<ActorsSetupException>(() => books.SendCommand("refused", new Append("a")));

        Assert.Contains("modelBuilder.AddActors()", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(books.ChangeTracker.Entries());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{")]
    public async Task A_message_whose_context_cannot_be_read_is_not_delivered(string? column)
    {
        await app.SaveAsync(books =>
        {
            using (ActorsContext.Set("tenant", "acme")) books.SendCommand("unreadable", new Append("a"));
            books.ChangeTracker.Entries<OutboxMessage>().Single().Entity.MetadataJson = column;
        });

        Assert.Equal(["context-unreadable"], await app.DropFailedAsync("unreadable"));
        Assert.Empty(await app.EntriesAsync("unreadable"));
    }

    [Fact]
    public async Task A_delayed_job_has_its_time_and_tags_and_is_cancelled_behind_its_start()
    {
        var due = app.Host.Services.GetRequiredService<TimeProvider>().GetUtcNow().AddDays(2);
        var id = "";

        await app.SaveAsync(books => id = books.Enqueue(new Memo("reminder"), new JobOptions { At = due, Tags = ["web"] }));
        await app.SaveAsync(books => books.CancelJob<Memo>(id));

        Assert.Empty(await app.DropFailedAsync(id));
        var job = await app.Host.Client.Jobs.Get<Memo>(id).DescribeAsync(Cancel);
        Assert.Equal((JobStatus.Cancelled, due, "web"), (job.Status, job.DueAt, job.Tags.Single()));
    }

    [Fact]
    public async Task A_job_that_is_cancelled_before_its_save_never_runs()
    {
        await app.SaveAsync(books =>
        {
            books.Enqueue(new Memo("withdrawn"), new JobOptions { Id = "withdrawn" });
            books.Enqueue(new Memo("kept"));
            books.CancelJob<Memo>("withdrawn");
        });

        Assert.Empty(await app.DropFailedAsync("withdrawn"));
        Assert.Equal((0, 1), (await app.CountLinesAsync("withdrawn"), await app.CountLinesAsync("kept")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_job_has_run_its_id_is_taken_and_a_cancellation_is_no_failure(bool drops)
    {
        var options = new JobOptions { Id = $"used-{drops}" };
        await app.SaveAsync(books => books.Enqueue(new Memo(options.Id), options));
        await app.Host.SettleAsync(cancellationToken: Cancel);

        await app.SaveAsync(books => books.Enqueue(new Memo(options.Id), options, dropIfEnqueued: drops));
        await app.SaveAsync(books => books.CancelJob<Memo>(options.Id));

        Assert.Equal(drops ? [] : ["saga-id-taken"], await app.DropFailedAsync(options.Id));
        Assert.Equal(1, await app.CountLinesAsync(options.Id));
    }

    [Theory]
    [InlineData("acme", 0)]
    [InlineData("globex", 1)]
    public async Task A_job_that_is_dropped_for_that_of_another_context_is_reported(string second, int warnings)
    {
        var options = new JobOptions { Id = $"shared-with-{second}" };
        var database = await TenantApp.MigrateAsync(await app.CreateDatabaseAsync());
        using var instance = app.NewInstance(database);
        foreach (var company in new[] { "acme", second })
        {
            using var context = ActorsContext.Set("company", company);
            await OutboxSpec.SaveAsync(instance, books => books.Enqueue(new Memo("monthly"), options, dropIfEnqueued: true));
        }

        await instance.Services.GetRequiredService<IPendingWork>().DrainAsync(Cancel);

        Assert.Equal(warnings, GuestTests.WarningsOf(instance).Count(line => line.Contains("another context", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_cancellation_of_no_job_leaves_a_later_job_with_its_id_alone()
    {
        var options = new JobOptions { Id = "cancelled-first", Delay = TimeSpan.FromMinutes(20) };
        await app.SaveAsync(books => books.CancelJob<Memo>(options.Id));
        await app.SaveAsync(books => books.Enqueue(new Memo(options.Id), options));

        Assert.Empty(await app.DropFailedAsync(options.Id));
        await app.Host.AdvanceAsync(TimeSpan.FromMinutes(10));
        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(JobStatus.Scheduled, (await app.Host.Client.Jobs.Get<Memo>(options.Id).DescribeAsync(Cancel)).Status);
    }

    [Theory]
    [InlineData("forgets", JobStatus.Failed)]
    [InlineData("forgets in its own context", JobStatus.Failed)]
    [InlineData("clears", JobStatus.Failed)]
    [InlineData("clears and saves", JobStatus.Succeeded)]
    [InlineData("chains", JobStatus.Succeeded)]
    public async Task A_job_succeeds_only_if_it_has_saved_what_it_has_enqueued(string text, JobStatus status)
    {
        var job = await app.Host.Client.Jobs.EnqueueAsync(new Memo(text), cancellationToken: Cancel);

        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(status, (await job.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task A_postponement_rolls_its_work_back_even_if_the_work_catches_it()
    {
        var job = await app.Host.Client.Jobs.EnqueueAsync(new Memo("postpones"), cancellationToken: Cancel);

        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal("postponed", (await job.DescribeAsync(Cancel)).Error?.Code);
        Assert.Equal(0, await app.CountLinesAsync("begun before a postponement"));
        await job.CancelAsync(cancellationToken: Cancel);
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(6, 0)]
    public async Task A_message_is_not_repeated_after_the_retention_of_its_class(int days, int runs)
    {
        var id = $"aged-{days}";
        await app.SaveAsync(books =>
        {
            books.Enqueue(new Memo(id), new JobOptions { Id = id });
            books.ChangeTracker.Entries<OutboxMessage>().Single().Entity.Since -= (long)TimeSpan.FromDays(days).TotalMilliseconds;
        });

        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal((runs, 1 - runs), (await app.CountLinesAsync(id), (await app.DropFailedAsync(id)).Length));
    }

    [Fact]
    public void A_row_without_its_key_is_no_input()
    {
        using var books = app.NewContext();
        var line = books.Lines.Add(new Line { Text = "new" }).Entity;

        var refusal = Assert.Throws<InvalidOperationException>(() => books.Enqueue(line));

        Assert.Contains("has no key yet", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(EntityState.Detached)]
    [InlineData(EntityState.Unchanged)]
    public void A_row_with_the_id_0_that_is_not_being_inserted_counts_as_having_its_key(EntityState state)
    {
        using var books = app.NewContext();
        var line = new Line { Text = "zero" };
        books.Entry(line).State = state;

        // The job's name is checked after the row's key.
        var refusal = Assert.Throws<ActorsException>(() => books.Enqueue(line));

        Assert.StartsWith("Unknown job 'line'.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_that_a_failed_save_has_left_in_the_context_is_not_added_again()
    {
        await using var books = app.NewContext();
        books.Lines.Add(new Line { Text = null! });
        books.Enqueue(new Memo("left"));
        await Assert.ThrowsAsync<DbUpdateException>(() => books.SaveChangesAsync(Cancel));

        var refusal = Assert.Throws<InvalidOperationException>(() => books.Enqueue(new Memo("left")));

        Assert.Contains("ChangeTracker.Clear()", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_could_never_run_is_refused_when_it_is_added()
    {
        using var books = app.NewContext();
        books.CancelJob<Memo>("replaced");

        Assert.Throws<InvalidOperationException>(() => books.Enqueue(new Memo("new"), new JobOptions { Id = "replaced" }));
        Assert.Throws<ActorsException>(() => books.Enqueue(new Approval("no job")));
        Assert.Throws<ActorsException>(() => books.Enqueue(new Memo("far"), new JobOptions { At = DateTimeOffset.MaxValue }));
        Assert.Single(books.ChangeTracker.Entries());
    }
}

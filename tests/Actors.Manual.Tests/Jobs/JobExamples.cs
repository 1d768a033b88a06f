using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Jobs;

/// <summary>The examples of "Background jobs", "Delay, limit and watch jobs" and "Tenants and users" that the sample lacks.</summary>
[SecondTier]
public sealed class JobExamples
{
    [Fact]
    public void The_first_page_has_at_most_two_screens()
        => Assert.InRange(File.ReadAllLines(Path.Combine(Repository.Root, "docs", "jobs.md")).Length, 1, 70);

    [Fact]
    public void The_first_page_registers_its_job()
    {
        var builder = WebApplication.CreateBuilder();
        builder.AddActorsServer(actors => actors.AddJob<SendMail>());
        builder.Services.AddActorsOutbox<AppDb>();

        Assert.Contains(builder.Services, service => service.ServiceType == typeof(SendMail) && service.Lifetime == ServiceLifetime.Scoped);
    }

    [Fact]
    public void The_first_page_keeps_its_job_in_PostgreSQL()
    {
        var builder = WebApplication.CreateBuilder();
        var connectionString = "Host=db;Database=app";
        builder.AddActorsServer(actors => actors.AddJob<SendMail>().UsePostgres(connectionString));

        Assert.Contains(builder.Services, service => service.ServiceType == typeof(SendMail));
        Assert.Single(builder.Services, service => service.ServiceType.Name == "IRecordDatabase");
    }

    [Fact]
    public async Task A_reminder_is_sent_after_its_delay_unless_it_is_cancelled()
    {
        using var folder = new TempFolder();
        ConcurrentQueue<string> sent = [];
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<SendMail>().Services.AddSingleton(sent).AddActorsOutbox<AppDb>();
            actors.Services.AddDbContext<AppDb>(options => options.UseSqlite($"Data Source={folder.Combine("app.db")};Pooling=False"));
        });
        await using var scope = host.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<AppDb>();
        await db.Database.EnsureCreatedAsync();

        foreach (var (userId, email) in new[] { (1, "ada@example.com"), (2, "bob@example.com") })
        {
            db.Enqueue(new Letter(email, "Please confirm your address."), new() { Id = $"remind-{userId}", Delay = TimeSpan.FromDays(2) });
            await db.SaveChangesAsync();
            if (email == "bob@example.com") continue;
            db.CancelJob<Letter>($"remind-{userId}");
            await db.SaveChangesAsync();
        }

        await host.SettleAsync();
        Assert.Empty(sent);
        await host.AdvanceAsync(TimeSpan.FromHours(49));
        await host.SettleAsync();
        Assert.Equal(["bob@example.com"], sent);
    }

    [Fact]
    public async Task A_key_debounces_an_export()
    {
        using var folder = new TempFolder();
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<Exporter>().Services.AddActorsOutbox<AppDb>();
            actors.Services.AddDbContext<AppDb>(options => options.UseSqlite($"Data Source={folder.Combine("app.db")};Pooling=False"));
        });
        await using var scope = host.Services.CreateAsyncScope();
        var (db, user) = (scope.ServiceProvider.GetRequiredService<AppDb>(), "ada");
        await db.Database.EnsureCreatedAsync();
        List<JobStatus> statuses = [];

        foreach (var minutes in new[] { 3, 3, 6 })
        {
            db.Enqueue(new Export(), new() { Key = $"export-{user}", Replace = true, Delay = TimeSpan.FromMinutes(5) });
            await db.SaveChangesAsync();
            await host.SettleAsync();
            await host.AdvanceAsync(TimeSpan.FromMinutes(minutes));
            await host.SettleAsync();
            statuses.Add((await host.Client.Jobs.Get<Export>("export-ada").DescribeAsync()).Status);
        }

        Assert.Equal([JobStatus.Scheduled, JobStatus.Scheduled, JobStatus.Succeeded], statuses);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task All_jobs_of_an_assembly_are_registered_and_one_keeps_its_settings(bool isConfiguredFirst)
    {
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            if (isConfiguredFirst) actors.AddJob<Bounce, Postcard>(job => job.Retry(attempts: 1));
            actors.AddJobs(typeof(SendMail).Assembly);
            if (!isConfiguredFirst) actors.AddJob<Bounce, Postcard>(job => job.Retry(attempts: 1));
        });

        var export = await host.Client.Jobs.EnqueueAsync(new Export());
        var postcard = await host.Client.Jobs.EnqueueAsync(new Postcard());

        Assert.Equal(JobStatus.Succeeded, (await export.WaitAsync().WaitAsync(Eventually.DefaultTimeout)).Status);
        var failed = await postcard.WaitAsync().WaitAsync(Eventually.DefaultTimeout);
        Assert.Equal((JobStatus.Failed, 1), (failed.Status, failed.Attempts));
    }

    [Fact]
    public async Task A_job_is_forgotten_after_its_retention()
    {
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<SendMail, Letter>(job => job.Retry(TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(2), TimeSpan.FromHours(1)));
            actors.AddJob<SendMail, Letter>(job => job.Retention(TimeSpan.FromDays(1)));
            actors.Services.AddSingleton(new ConcurrentQueue<string>());
        });
        var job = await host.Client.Jobs.EnqueueAsync(new Letter("ada@example.com", "Hello"));
        await host.SettleAsync();

        await host.AdvanceAsync(TimeSpan.FromHours(25));

        await Eventually.HoldsAsync(async () => await host.Client.Jobs.CountAsync(new() { Prefix = job.Id }) == 0, "the job is deleted");
    }

    [Fact]
    public async Task A_job_that_is_too_early_tries_again_without_using_its_only_attempt()
    {
        var files = new Files();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddJob<Download, Archive>(job => job.Retry(attempts: 1)).Services.AddSingleton(files));
        var job = await host.Client.Jobs.EnqueueAsync(new Archive());
        await host.SettleAsync();
        Assert.Equal(JobStatus.Scheduled, (await job.DescribeAsync()).Status);

        files.IsReady = true;
        await host.AdvanceAsync(TimeSpan.FromSeconds(31));

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync().WaitAsync(Eventually.DefaultTimeout)).Status);
    }

    [Fact]
    public async Task A_paused_class_runs_its_jobs_when_it_is_resumed()
    {
        ConcurrentQueue<string> sent = [];
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddJob<SendMail>().Services.AddSingleton(sent));
        var actors = host.Client;

        await actors.Jobs.PauseAsync("letter", "The mail server is down.");
        var job = await actors.Jobs.EnqueueAsync(new Letter("ada@example.com", "Hello"));
        await host.SettleAsync();
        Assert.Empty(sent);
        await actors.Jobs.ResumeAsync("letter");

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync().WaitAsync(Eventually.DefaultTimeout)).Status);
    }

    [Fact]
    public async Task An_observer_sees_the_progress()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddJob<Exporter>());
        var (actors, id, cancellationToken) = (host.Client, "export-1", Cancel);
        (JobStatus, int?) last = default;
        Func<JobStatus, int?, Task> show = (status, percent) => Task.FromResult(last = (status, percent));
        await actors.Jobs.EnqueueAsync(new Export(), new() { Id = id });

        await ObserveAsync().WaitAsync(Eventually.DefaultTimeout);

        Assert.Equal((JobStatus.Succeeded, 50), last);

        async Task ObserveAsync()
        {
            await foreach (var job in actors.Jobs.Get<Export>(id).ObserveAsync(cancellationToken))
            {
                await show(job.Status, job.Progress?.Percent);
            }
        }
    }

    [Fact]
    public async Task A_job_starts_work_for_each_tenant()
    {
        ConcurrentQueue<string> reported = [];
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddJob<Reports>().Services.AddSingleton(reported).AddActorsFilter<EmptyFilter>());

        await host.Client.Jobs.EnqueueAsync(new Night(["acme", "globex"]));
        await host.SettleAsync();

        Assert.Equal(["acme", "globex"], reported.Order());
    }

    public sealed record Letter(string To, string Text);

    public sealed record Export;

    public sealed record Postcard;

    public sealed record Night(string[] Tenants);

    public sealed record Report;

    public sealed record Archive;

    public sealed class Files
    {
        public bool IsReady { get; set; }
    }

    public sealed class Download(Files files) : IJob<Archive>
    {
        public Task RunAsync(Archive input, JobContext job, CancellationToken cancellationToken)
        {
            if (!files.IsReady) job.TryAgainIn(TimeSpan.FromSeconds(30));
            return Task.CompletedTask;
        }
    }

    public sealed class AppDb(DbContextOptions<AppDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }

    public sealed class SendMail(ConcurrentQueue<string> sent) : IJob<Letter>
    {
        public Task RunAsync(Letter input, JobContext job, CancellationToken cancellationToken)
        {
            sent.Enqueue(input.To);
            return Task.CompletedTask;
        }
    }

    public sealed class Bounce : IJob<Postcard>
    {
        public Task RunAsync(Postcard input, JobContext job, CancellationToken cancellationToken) => throw new IOException("Bounced.");
    }

    public sealed class Exporter : IJob<Export>
    {
        public Task RunAsync(Export input, JobContext job, CancellationToken cancellationToken)
        {
            job.ReportProgress(50, "Reading the file");
            return Task.CompletedTask;
        }
    }

    public sealed class Reports(ActorsClient actors, ConcurrentQueue<string> reported) : IJob<Night>, IJob<Report>
    {
        public async Task RunAsync(Night input, JobContext job, CancellationToken cancellationToken)
        {
            var tenants = input.Tenants;
            foreach (var tenant in tenants)
            {
                using var context = ActorsContext.SetTenant(tenant);
                await actors.Jobs.EnqueueAsync(new Report(), new() { Id = $"{job.Id}-{tenant}" }, cancellationToken);
            }
        }

        public Task RunAsync(Report input, JobContext job, CancellationToken cancellationToken)
        {
            reported.Enqueue(ActorsContext.Current["tenant"]);
            return Task.CompletedTask;
        }
    }
}

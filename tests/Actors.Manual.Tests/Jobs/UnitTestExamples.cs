using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Testing;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Manual.Tests.Jobs.JobExamples;

namespace Actors.Manual.Tests.Jobs;

/// <summary>The examples of "Testing" about jobs.</summary>
[SecondTier]
public sealed class UnitTestExamples
{
    [Fact]
    public async Task A_test_without_a_host_reads_the_enqueued_jobs()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var db = new AppDb(new DbContextOptionsBuilder<AppDb>().UseSqlite(connection).Options);
        await db.Database.EnsureCreatedAsync();

        await new Accounts(db).SignUpAsync("ada@example.com");

        var reminder = Assert.Single(db.GetEnqueuedJobs<Letter>());
        Assert.Equal("ada@example.com", reminder.Input.To);
        Assert.Equal(TimeSpan.FromDays(2), reminder.Options.Delay);
    }

    [Fact]
    public async Task A_test_replaces_the_interface()
    {
        var jobs = new FakeJobs();

        await new Passwords(jobs).ResetAsync("ada@example.com");

        Assert.Equal([new Letter("ada@example.com", "Reset your password.")], jobs.Inputs);
    }

    [Fact]
    public async Task A_test_calls_the_class_of_a_job()
    {
        ConcurrentQueue<string> mailer = [];

        var job = new JobContext { Id = "1", IdempotencyKey = "key-1" };
        await new SendMail(mailer).RunAsync(new Letter("ada@example.com", "Welcome!"), job, CancellationToken.None);

        Assert.Equal(["ada@example.com"], mailer);
    }

    [Fact]
    public async Task The_interface_of_a_host_enqueues_once_for_an_id_and_cancels()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddJob<Exporter>());
        var jobs = host.Services.GetRequiredService<IJobs>();
        var options = new JobOptions { Id = "export", Delay = TimeSpan.FromDays(1) };

        Assert.Equal(new EnqueueResult("export", IsCreated: true), await jobs.EnqueueAsync(new Export(), options));
        Assert.Equal(new EnqueueResult("export", IsCreated: false), await jobs.EnqueueAsync(new Export(), options));
        await jobs.CancelAsync<Export>("export");

        Assert.Equal(JobStatus.Cancelled, (await host.Client.Jobs.Get<Export>("export").DescribeAsync()).Status);
    }

    public sealed class Accounts(AppDb db)
    {
        public async Task SignUpAsync(string email)
        {
            db.Enqueue(new Letter(email, "Please confirm your address."), new() { Delay = TimeSpan.FromDays(2) });
            await db.SaveChangesAsync();
        }
    }

    public sealed class Passwords(IJobs jobs)
    {
        public Task ResetAsync(string email) => jobs.EnqueueAsync(new Letter(email, "Reset your password."));
    }

    public sealed class FakeJobs : IJobs
    {
        public List<object> Inputs { get; } = [];

        public Task<EnqueueResult> EnqueueAsync(object input, JobOptions? options, CancellationToken cancellationToken)
        {
            Inputs.Add(input);
            return Task.FromResult(new EnqueueResult($"{Inputs.Count}", IsCreated: true));
        }

        public Task CancelAsync<TInput>(string id, string? reason, CancellationToken cancellationToken)
            where TInput : class
            => Task.CompletedTask;
    }
}

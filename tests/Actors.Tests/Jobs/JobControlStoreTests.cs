using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Storage;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

[SecondTier]
public sealed class JobControlStoreTests(SharedPostgres postgres)
{
    private readonly Scripts _script = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_pause_a_postponement_and_failed_attempts_survive_a_backup_and_a_restore(int postgresDatabases)
    {
        using var source = await TestLocation.EmptyAsync(postgresDatabases, postgres);
        using var target = await TestLocation.EmptyAsync(postgresDatabases, postgres);
        _script.Work["paused"] = (_, _, _) => Task.CompletedTask;
        _script.Work["retrying"] = (_, _, _) => throw new IOException("No mail server.");
        _script.Work["postponed"] = Postpone;
        JobDescription[] before;
        await using (var host = await StartAsync(source))
        {
            await host.Client.Jobs.PauseAsync("letter", "A move.", Cancel);
            await host.Client.Jobs.EnqueueAsync(new Letter(), new() { Id = "paused" }, Cancel);
            before = [await WaitingAsync(host, "retrying"), await WaitingAsync(host, "postponed")];
        }

        source.BackUp();
        await target.RestoreAndResumeAsync(source.Folder);
        await using var restored = await StartAsync(target);
        await restored.SettleAsync(cancellationToken: Cancel);

        var jobs = restored.Client.Jobs;
        Assert.Equal("A move.", Assert.Single(await jobs.Pauses.ListAsync(Cancel)).Reason);
        Assert.Empty(_script.CallsOf("paused"));
        foreach (var job in before)
        {
            var kept = await jobs.Get(job.Name, job.Id).DescribeAsync(Cancel);
            Assert.Equal((job.Status, job.Error, job.NextAttemptAt), (kept.Status, kept.Error, kept.NextAttemptAt));
            Assert.Equal((job.FailedAttempts.FirstOrDefault(), job.StackTrace), (kept.FailedAttempts.FirstOrDefault(), kept.StackTrace));
        }

        await jobs.ResumeAsync("letter", cancellationToken: Cancel);
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(jobs.Get<Letter>("paused"))).Status);

        static Task Postpone(JobContext job, Tenant tenant, CancellationToken token)
        {
            job.TryAgainIn(TimeSpan.FromHours(2));
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_restored_job_goes_on_in_its_list_of_delays_and_is_deleted_after_its_retention()
    {
        using var source = await TestLocation.EmptyAsync(0, postgres);
        using var target = await TestLocation.EmptyAsync(0, postgres);
        _script.Work["ended"] = (_, _, _) => Task.CompletedTask;
        _script.Work["retrying"] = (_, _, _) => throw new IOException("No mail server.");
        await using (var host = await StartAsync(source))
        {
            await StopAsync(await host.Client.Jobs.EnqueueAsync(new Fragile(), new() { Id = "ended" }, Cancel));
            await WaitingAsync(host, "retrying");
        }

        source.BackUp();
        await target.RestoreAndResumeAsync(source.Folder);
        await using var restored = await StartAsync(target);
        await restored.AdvanceAsync(TimeSpan.FromHours(25));
        await restored.SettleAsync(cancellationToken: Cancel);

        var left = Assert.Single((await restored.Client.Jobs.ListAsync(new(), Cancel)).Items);
        Assert.Equal(("retrying", 2), (left.Id, left.Attempts));
        Assert.True(left.NextAttemptAt > left.EnqueuedAt + TimeSpan.FromDays(3));
    }

    private static async Task<JobDescription> WaitingAsync(ActorsTestHost host, string id)
    {
        var job = await host.Client.Jobs.EnqueueAsync(new Fragile(), new() { Id = id }, Cancel);
        return await UntilAsync(job, job => job.NextAttemptAt is not null);
    }

    private Task<ActorsTestHost> StartAsync(TestLocation store) => ActorsTestHost.StartAsync(actors =>
    {
        if (store.Databases[0].Postgres is { } connection) actors.UsePostgres(connection);
        else actors.UseSqlite(store.Databases[0].SqlitePath);
        actors.AddJob<Scripted, Letter>(job => job.Retry(attempts: 1));
        actors.AddJob<Scripted, Fragile>(job => job.Retry(TimeSpan.FromHours(1), TimeSpan.FromDays(3)).Retention(TimeSpan.FromDays(1)));
        actors.Services.AddSingleton(_script).AddScoped<Tenant>();
    });
}

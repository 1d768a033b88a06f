using System.Collections.Concurrent;
using Actors.Cluster;
using Actors.Jobs;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

[SecondTier]
public sealed class JobStoreTests(SharedPostgres postgres)
{
    private const int Tenants = 6;

    private readonly Scripts _script = new();

    [Fact]
    public async Task Jobs_keep_their_status_context_and_limit_through_a_backup_a_restore_and_a_move()
    {
        using var source = await TestLocation.EmptyAsync(1, postgres);
        using var target = await TestLocation.EmptyAsync(1, postgres);
        List<JobDescription> before = [];
        await using (var host = await StartAsync(source.Databases[0].Postgres!))
        {
            for (var tenant = 0; tenant < Tenants; tenant++) before.AddRange(await EnqueueAsync(host.Client.Jobs, $"t{tenant}"));
            source.BackUp();
        }

        await target.RestoreAndResumeAsync(source.Folder);
        var (tenants, running) = (new ConcurrentDictionary<string, string?>(), new ConcurrentDictionary<string, bool>());
        foreach (var job in before) _script.Work[job.Id] = job.Name == "limited" ? RunAloneAsync : RunAsync;
        await using var restored = await StartAsync(target.Databases[0].Postgres!, await postgres.CreateDatabaseAsync(Cancel));
        await MoveAsync(restored);

        foreach (var job in before)
        {
            var handle = restored.Client.Jobs.Get(job.Name, job.Id);
            if (job.Name == "letter")
            {
                var kept = await handle.DescribeAsync(Cancel);
                Assert.Equal((job.Status, job.DueAt, job.Error, job.Progress), (kept.Status, kept.DueAt, kept.Error, kept.Progress));
                await handle.RetryAsync(cancellationToken: Cancel);
            }

            Assert.Equal((JobStatus.Succeeded, job.Context["tenant"]), ((await StopAsync(handle)).Status, tenants[job.Id]));
        }

        Task RunAsync(JobContext job, Tenant tenant, CancellationToken token) => Task.FromResult(tenants[job.Id] = tenant.Id);

        async Task RunAloneAsync(JobContext job, Tenant tenant, CancellationToken token)
        {
            if (!running.TryAdd(tenant.Id!, true)) throw new JobFailedException("Two jobs hold one lock.");
            await Task.Delay(100, CancellationToken.None);
            await RunAsync(job, tenant, token);
            running.TryRemove(tenant.Id!, out _);
        }
    }

    [Fact]
    public async Task A_backlog_behind_each_limit_drains_through_a_backup_a_restore_and_a_move()
    {
        using var source = await TestLocation.EmptyAsync(1, postgres);
        using var target = await TestLocation.EmptyAsync(1, postgres);
        var before = new StoredBacklog(mayEnd: 60);
        List<JobHandle> jobs;
        await using (var host = await StartAsync(before.AddTo, [source.Databases[0].Postgres!]))
        {
            jobs = await StoredBacklog.EnqueueAsync(host.Client.Jobs);
            await before.UntilEachClassHasEndedAsync(5);
            source.BackUp();
        }

        await target.RestoreAndResumeAsync(source.Folder);
        var after = new StoredBacklog(mayEnd: 150);
        var spare = await postgres.CreateDatabaseAsync(Cancel);
        await using var restored = await StartAsync(after.AddTo, [target.Databases[0].Postgres!, spare]);
        await after.UntilEachClassHasEndedAsync(1);
        await MoveAsync(restored);
        after.Hurry();

        var counts = await Eventually.ReadAsync(
            () => restored.Client.Jobs.CountByStatusAsync(new ListJobs(), Cancel),
            found => found.GetValueOrDefault(JobStatus.Succeeded) + found.GetValueOrDefault(JobStatus.Failed) == jobs.Count,
            "all jobs have stopped");
        Assert.Equal(jobs.Count, counts[JobStatus.Succeeded]);
        Assert.Empty(jobs.Select(job => (job.Name, job.Id)).Except(before.Ended).Except(after.Ended));
        Assert.Empty(before.Violations.Concat(after.Violations));
    }

    [Fact]
    public async Task The_runs_of_a_key_survive_a_restore_and_a_later_enqueue_is_no_repeat()
    {
        using var source = await TestLocation.EmptyAsync(1, postgres);
        using var target = await TestLocation.EmptyAsync(1, postgres);
        var (lost, after) = (new KeyHost.Syncs(), new KeyHost.Syncs());
        await using (var host = await StartAsync(lost.AddTo, [source.Databases[0].Postgres!]))
        {
            var jobs = host.Client.Jobs;
            await jobs.EnqueueAsync(new KeyHost.Sync("hang"), new() { Key = "busy" }, Cancel);
            var running = await lost.UntilAsync("busy", 1);
            var busy = await jobs.EnqueueAsync(new KeyHost.Sync("next"), new() { Key = "busy" }, Cancel);
            var later = await jobs.EnqueueAsync(new KeyHost.Sync("later"), new() { Key = "later", Delay = TimeSpan.FromDays(9) }, Cancel);
            source.BackUp();
            running.Ended.SetResult();
            await later.RetryAsync(cancellationToken: Cancel);
            await Task.WhenAll(StopAsync(busy), StopAsync(later));
        }

        await target.RestoreAndResumeAsync(source.Folder);
        await using var restored = await StartAsync(after.AddTo, [target.Databases[0].Postgres!]);
        var kept = await restored.Client.Jobs.EnqueueAsync(new KeyHost.Sync("dropped"), new() { Key = "later" }, Cancel);
        await kept.RetryAsync(cancellationToken: Cancel);
        (await after.UntilAsync("busy", 1)).Ended.SetResult();
        await Task.WhenAll(after.UntilAsync("busy", 2), StopAsync(kept));

        Assert.Equal(lost.Of("busy").Select(Identify), after.Of("busy").Select(Identify));
        Assert.Equal("later", Assert.Single(after.Of("later")).Text);
        Assert.NotEqual(lost.Of("later")[0].IdempotencyKey, after.Of("later")[0].IdempotencyKey);

        static (string, string) Identify(KeyHost.Run run) => (run.Text, run.IdempotencyKey);
    }

    private static Task<ActorsTestHost> StartAsync(Action<ActorsBuilder> addJobs, string[] databases) => ActorsTestHost.StartAsync(actors =>
    {
        foreach (var database in databases) actors.UsePostgres(database);
        addJobs(actors);
    });

    private static async Task MoveAsync(ActorsTestHost host)
    {
        var store = host.Grains.GetRecordGrain<IStoreGrain>(GrainTypes.Store, "0");
        var spare = (await store.DescribeAsync(Cancel)).Databases[1].Id;

        // A restored store refuses a move until it grants locks again.
        await Eventually.HoldsAsync(async () => (await store.PlanAsync(new StoreChange(spare, IsDrain: false), Cancel)).Refusal is null);
        await Eventually.HoldsAsync(async () => (await store.DescribeAsync(Cancel)).Plan is null);
    }

    /// <summary>Leaves a job that runs, one that waits for its lock, one that is scheduled, and one that has failed.</summary>
    private async Task<JobDescription[]> EnqueueAsync(JobClient jobs, string tenant)
    {
        using var context = ActorsContext.Set("tenant", tenant);
        _script.Work[$"{tenant}-running"] = (_, _, token) => Task.Delay(Timeout.Infinite, token);
        _script.Work[$"{tenant}-waiting"] = (_, _, token) => Task.Delay(Timeout.Infinite, token);
        _script.Work[$"{tenant}-failed"] = (job, _, _) =>
        {
            job.ReportProgress(50);
            throw new JobFailedException("It bounced.");
        };
        var running = await jobs.EnqueueAsync(new Limited(tenant), new() { Id = $"{tenant}-running" }, Cancel);
        await Eventually.HoldsAsync(() => _script.CallsOf(running.Id).Length == 1);
        var waiting = await jobs.EnqueueAsync(new Limited(tenant), new() { Id = $"{tenant}-waiting" }, Cancel);
        await UntilAsync(waiting, job => job.Status == JobStatus.Scheduled);
        var later = await jobs.EnqueueAsync(new Letter(), new() { Id = $"{tenant}-later", Delay = TimeSpan.FromDays(200) }, Cancel);
        var failed = await StopAsync(await jobs.EnqueueAsync(new Letter(), new() { Id = $"{tenant}-failed" }, Cancel));
        return [await running.DescribeAsync(Cancel), await waiting.DescribeAsync(Cancel), await later.DescribeAsync(Cancel), failed];
    }

    private Task<ActorsTestHost> StartAsync(params string[] databases) => StartAsync(AddScriptedJobs, databases);

    private void AddScriptedJobs(ActorsBuilder actors)
    {
        actors.AddJob<Scripted>().AddJob<Scripted, Limited>(job => job.Hold(x => x.Context["tenant"]));
        actors.Services.AddSingleton(_script).AddScoped<Tenant>().AddActorsFilter<TenantFilter>();
    }
}

using Actors.Entities.Counters;
using Actors.Erasure;
using Actors.Jobs;
using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;

namespace Actors.Manual.Tests.Timers;

/// <summary>Examples of docs/schedules.md.</summary>
[SecondTier]
public sealed class ScheduleExamples
{
    [Fact]
    public async Task A_registered_job_runs_each_night()
    {
        var builder = WebApplication.CreateBuilder();
        var nightly = new Schedule(ScheduleTarget.Enqueue(new Digest("sales"))) { Cron = "0 2 * * *", TimeZone = "Europe/Berlin" };
        builder.AddActorsServer(actors => actors.AddJob<SendDigest>().AddSchedule("digest", nightly));
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddJob<SendDigest>().AddSchedule("digest", nightly));

        await host.AdvanceAsync(TimeSpan.FromHours(25));
        await host.SettleAsync();

        Assert.Equal(1, await host.Client.Jobs.CountAsync(new ListJobs { Tag = "schedule:digest", Status = JobStatus.Succeeded }));
    }

    [Fact]
    public async Task A_server_registers_a_saga_with_its_schedule()
    {
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.AddActorsServer(actors => actors.AddSchedule<NightlyReport>("0 2 * * *", "Europe/Berlin"));
        });

        Assert.NotNull(await server.Client.Schedules.DescribeAsync("nightly-report"));
    }

    [Fact]
    public async Task A_registered_saga_runs_each_night()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddSchedule<NightlyReport>("0 2 * * *", "Europe/Berlin"));
        var next = (await host.Client.Schedules.DescribeAsync("nightly-report"))!.Next[0];

        await host.AdvanceAsync(TimeSpan.FromHours(25));
        await host.SettleAsync();

        var run = (await host.Client.Schedules.DescribeAsync("nightly-report"))!.Runs[0];
        Assert.True(run.DueAt >= next);
        Assert.Equal(1, (await host.Client.Entities.Get<Counter>($"reports-{run.DueAt:yyyy-MM-dd}").DescribeAsync())?.State.Value);
    }

    [Fact]
    public async Task A_program_creates_and_operates_a_schedule()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<NightlyReport>());
        var actors = host.Client;

        var count = new Schedule(ScheduleTarget.Send("ticks", new Counter.Add(1))) { Interval = TimeSpan.FromMinutes(5) };
        var report = new Schedule(ScheduleTarget.Start<NightlyReport>()) { Cron = "30 6 * * MON-FRI", AllowsOverlap = true };
        await actors.Schedules.PutAsync("tick", count);         // Creates or replaces it.
        await actors.Schedules.PutAsync("morning-report", report);

        await actors.Schedules.ActAsync("tick", new ActOnSchedule(ScheduleVerb.Pause) { Reason = "Stocktaking" });     // Or Resume.
        await actors.Schedules.ActAsync("tick", new ActOnSchedule(ScheduleVerb.Run));
        ScheduleDescription? tick = await actors.Schedules.DescribeAsync("tick");       // Next, Runs
        Page<ScheduleDescription> page = await actors.Schedules.ListAsync(new ListSchedules());
        await actors.Schedules.DeleteAsync("tick");

        Assert.Equal((true, 1, 2), (tick!.IsPaused, tick.Runs.Length, page.Items.Length));
    }

    [Fact]
    public async Task A_tenant_gets_a_nightly_job_and_leaves()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddJob<SendDigest>());
        var actors = host.Client;

        var digest = new Schedule(ScheduleTarget.Enqueue(new Digest("sales"))) { Cron = "0 2 * * *", Tags = ["tenant:acme"] };
        await actors.Schedules.PutAsync("digest-acme", digest);

        PurgeResult result = await actors.StopAndPurgeAsync("tenant:acme", new PurgeOptions { Reason = "The contract has ended." });

        Assert.Equal(new PurgeResult(Purged: 1, Unfinished: 0), result);
    }

    public sealed record Digest(string Topic);

    public sealed class SendDigest : IJob<Digest>
    {
        public Task RunAsync(Digest input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

[Saga("nightly-report")]
public sealed class NightlyReport : SagaDefinition<Occurrence>
{
    protected override void Build(SagaBuilder<Occurrence> saga) => saga
        .Pivot("count", step => step.Do<Counter>(x => $"reports-{x.Input.DueAt:yyyy-MM-dd}", _ => new Counter.Add(1)));
}

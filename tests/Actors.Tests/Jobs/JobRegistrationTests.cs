using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

public sealed class JobRegistrationTests
{
    public static TheoryData<Action<JobBuilder<Letter>>, string> BadSettings => new()
    {
        { job => job.Retry(attempts: 0), "It has a retry with 0 attempts." },
        { job => job.Retry(), "Its Retry has no delays." },
        { job => job.Retry(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(-1)), "a delay of -00:00:01. Use 1 ms to 30 days." },
        { job => job.Retry(Enumerable.Repeat(TimeSpan.FromDays(30), 3)), "add up to 90.00:00:00. Use at most 80 days" },
        { job => job.Retry(Enumerable.Repeat(TimeSpan.FromSeconds(1), int.MaxValue)), "too many delays" },
        { job => job.Retention(TimeSpan.FromHours(1)), "It has a retention of 01:00:00. Use 1 to 3,650 days" },
        { job => job.Timeout(TimeSpan.FromDays(8)), "It has a timeout of 8.00:00:00. Use 10 ms to 7 days." },
        { job => job.ConcurrencyMax(0), "It has a ConcurrencyMax of 0." },
        { job => job.Hold(_ => "key", permits: 0), "It has 0 permits." },
        { job => job.Hold(_ => "one").Hold(_ => "two"), "It calls Hold twice." },
    };

    [Theory]
    [MemberData(nameof(BadSettings), DisableDiscoveryEnumeration = true)]
    public async Task Bad_settings_keep_a_silo_from_starting(Action<JobBuilder<Letter>> configure, string fault)
        => Assert.Contains(fault, await FaultsAsync(actors => actors.AddJob<Scripted, Letter>(configure)), StringComparison.Ordinal);

    [Fact]
    public async Task A_name_belongs_to_one_job_or_saga()
    {
        var faults = await FaultsAsync(actors => actors.AddSaga<Onboard>().AddSaga<Provision>().AddJob<Scripted>().AddJob<Rival>());

        Assert.Contains("Scripted has its name, 'letter'", faults, StringComparison.Ordinal);
        Assert.Contains("A saga class has its name, 'onboard'", faults, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Jobs_go_on_when_a_deployment_removes_or_adds_their_limit()
    {
        var (script, hasLimit) = (new Scripts(), true);
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<Scripted, Letter>(job => _ = hasLimit ? job.Hold(_ => "mail") : job);
            actors.AddJob<Scripted, Fragile>(job => _ = hasLimit ? job : job.Hold(_ => "mail"));
            actors.Services.AddSingleton(script).AddScoped<Tenant>();
        });
        script.Work["running"] = (_, _, token) => hasLimit ? Task.Delay(Timeout.Infinite, token) : Task.CompletedTask;
        script.Work["waiting"] = script.Work["later"] = (_, _, _) => Task.CompletedTask;
        await host.Client.Jobs.EnqueueAsync(new Letter(), new() { Id = "running" }, Cancel);
        await Eventually.HoldsAsync(() => !script.Calls.IsEmpty);
        var waiting = await host.Client.Jobs.EnqueueAsync(new Letter(), new() { Id = "waiting" }, Cancel);
        await UntilAsync(waiting, job => job.Status == JobStatus.Scheduled);
        await host.Client.Jobs.EnqueueAsync(new Fragile(), new() { Id = "later", Delay = TimeSpan.FromMinutes(30) }, Cancel);

        hasLimit = false;
        await host.RestartAsync(crash: true);

        // A job can be running while the clock jumps, so the jump must be shorter than its timeout of an hour.
        await host.AdvanceAsync(TimeSpan.FromMinutes(45));

        var client = host.Client.Jobs;
        JobHandle[] jobs = [client.Get<Letter>("running"), client.Get<Letter>("waiting"), client.Get<Fragile>("later")];
        Assert.All(await Task.WhenAll(jobs.Select(StopAsync)), job => Assert.Equal(JobStatus.Succeeded, job.Status));
    }

    [Fact]
    public async Task A_job_that_waits_for_its_class_lets_others_of_its_limit_pass()
    {
        var (script, hasClass) = (new Scripts(), true);
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            if (hasClass) actors.AddJob<Scripted, Letter>(job => job.Hold(_ => "mail"));
            actors.AddJob<Scripted, Fragile>(job => job.Hold(_ => "mail"));
            actors.Services.AddSingleton(script).AddScoped<Tenant>();
        });
        script.Work["old"] = (_, _, token) => Task.Delay(Timeout.Infinite, token);
        script.Work["new"] = (_, _, _) => Task.CompletedTask;
        await host.Client.Jobs.EnqueueAsync(new Letter(), new() { Id = "old" }, Cancel);
        await Eventually.HoldsAsync(() => !script.Calls.IsEmpty);

        hasClass = false;
        await host.RestartAsync(crash: true);
        await host.AdvanceAsync(TimeSpan.FromMinutes(10));
        var job = await host.Client.Jobs.EnqueueAsync(new Fragile(), new() { Id = "new" }, Cancel);

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);

        hasClass = true;
        script.Work["old"] = script.Work["new"];
        await host.RestartAsync();
        await host.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(host.Client.Jobs.Get<Letter>("old"))).Status);
    }

    private static async Task<string> FaultsAsync(Action<ActorsBuilder> configure)
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => ActorsTestHost.StartAsync(actors =>
        {
            configure(actors);
            actors.Services.AddSingleton<Scripts>().AddScoped<Tenant>().AddScoped<Steps>();
        }));
        return refusal.Message;
    }

    private sealed class Rival : IJob<Letter>, IJob<LikeSaga>
    {
        public Task RunAsync(Letter input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task RunAsync(LikeSaga input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

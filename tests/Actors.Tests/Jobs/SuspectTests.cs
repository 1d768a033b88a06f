using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.Chores;

namespace Actors.Tests.Jobs;

/// <summary>Work that ends its process whenever it runs, beside work that is sound and slow.</summary>
public sealed class SuspectTests
{
    private readonly Chores _chores = new();

    [Theory]
    [InlineData("job", 2)]
    [InlineData("job", 4)]
    [InlineData("step", 3)]
    public async Task Only_the_work_that_ends_its_process_fails(string poison, int takeOversMax)
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => _chores.AddTo(actors.AddJob<Worker, Chore>(job => job.Hold(x => x.Input.Key))),
            silo => silo.Configuration["Actors:Sagas:TakeOversMax"] = $"{takeOversMax}");
        _chores.Hurry("sound.2");
        var sound = await host.Client.Sagas.StartAsync("sound", new ErrandInput(), cancellationToken: Cancel);
        foreach (var id in new[] { "a", "b" }) await host.Client.Jobs.EnqueueAsync(new Chore(id), new JobOptions { Id = id }, Cancel);
        if (poison == "job") await host.Client.Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = "poison" }, Cancel);
        else await host.Client.Sagas.StartAsync("poison", new ErrandInput(), cancellationToken: Cancel);
        await Eventually.HoldsAsync(() => _chores.Running.Count == 4);

        await Eventually.HoldsAsync(LetTimePassAsync, "all work has ended or failed");

        var code = poison == "job"
            ? (await host.Client.Jobs.Get<Chore>("poison").DescribeAsync(Cancel)).Error?.Code
            : (await host.Client.Sagas.Get<Errand>("poison").DescribeAsync(Cancel)).Error?.Code;
        Assert.Equal(SagaErrorCodes.Poison, code);
        Assert.Equal(SagaStatus.Completed, (await sound.DescribeAsync(Cancel)).Status);
        Assert.Equal(2, await host.Client.Jobs.CountAsync(new ListJobs { Status = JobStatus.Succeeded }, Cancel));
        Assert.Equal(takeOversMax, _chores.Begun.Count(IsPoison));

        async Task<bool> LetTimePassAsync()
        {
            // All that may run begins, before the poison takes effect or the sound work ends.
            await Task.Delay(TimeSpan.FromMilliseconds(400), Cancel);
            var running = _chores.Running;
            var crashes = running.Exists(run => IsPoison(run.Id));
            if (crashes) await host.RestartAsync(crash: true);
            running.ForEach(run => run.Return());
            if (crashes) await LetLeasesExpireAsync();
            var unfinished = await host.Client.Sagas.CountAsync(new ListSagas { Statuses = [SagaStatus.Running] }, Cancel);
            var jobs = await host.Client.Jobs.ListAsync(new ListJobs(), Cancel);
            return unfinished == 0 && jobs.Items.All(job => job.Status is JobStatus.Succeeded or JobStatus.Failed);
        }

        // AdvanceAsync would wait until nothing is due. A step that is set aside stays due until this test ends the seat's holder.
        Task LetLeasesExpireAsync()
        {
            ((TestClock)host.Services.GetRequiredService<TimeProvider>()).Advance(TimeSpan.FromMinutes(2));
            return host.PullJobsAsync();
        }

        static bool IsPoison(string id) => id.StartsWith("poison", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 1)]
    public async Task A_long_job_gets_company_after_a_minute_until_that_has_crashed_too(int crashes, int together)
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => _chores.AddTo(actors.AddJob<Worker, Chore>(job => job.Retry(attempts: 1))));
        foreach (var id in new[] { "a", "b" }) await host.Client.Jobs.EnqueueAsync(new Chore(id), new JobOptions { Id = id }, Cancel);
        for (var crash = 1; crash <= crashes; crash++)
        {
            await Eventually.HoldsAsync(() => _chores.Running.Count == 2, "both jobs run");
            var cutOff = _chores.Running;
            await host.RestartAsync(crash: true);
            cutOff.ForEach(run => run.Return());
            await host.AdvanceAsync(TimeSpan.FromSeconds(45));
            if (crash == 1) continue;

            await _chores.UntilLoggedAsync($"has run in {crash} processes that crashed");
            await host.Client.Jobs.UntilCountAsync(JobStatus.Scheduled, 1);
            await host.AdvanceAsync(TimeSpan.FromMinutes(3));
        }

        await Task.Delay(TimeSpan.FromMilliseconds(500), Cancel);
        await Eventually.HoldsAsync(() => _chores.Running.Count >= together, $"{together} jobs run");
        Assert.Equal(together, _chores.Running.Count);
        _chores.Hurry("a", "b");
        _chores.Running.ForEach(run => run.Return());
    }
}

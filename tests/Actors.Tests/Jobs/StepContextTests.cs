using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

/// <summary>The context of a request reaches the jobs and steps that it has caused, and no others.</summary>
[Collection(nameof(JobHost))]
public sealed class StepContextTests(JobHost host)
{
    [Fact]
    public async Task A_job_runs_in_its_tenant_and_passes_it_on_whoever_retries_it()
    {
        string? tenantOfNext = null;
        JobHandle? next = null;
        JobHandle job;
        using (ActorsContext.Set("tenant", "acme"))
        {
            job = await host.EnqueueAsync(new Letter(), EnqueueNextAsync, new() { Delay = TimeSpan.FromDays(300) });
        }

        using (ActorsContext.Set("user", "operator")) await job.RetryAsync(cancellationToken: Cancel);
        await StopAsync(job);
        await StopAsync(next!);

        Assert.Equal("acme", tenantOfNext);
        Assert.DoesNotContain(host.Log.Entries, entry => entry.Text.Contains("AddActorsFilter", StringComparison.Ordinal));

        async Task EnqueueNextAsync(JobContext run, Tenant tenant, CancellationToken token)
            => next = await host.EnqueueAsync(new Letter(), (_, own, _) => Task.FromResult(tenantOfNext = own.Id));
    }

    [Theory]
    [InlineData("acme")]
    [InlineData(null)]
    public async Task Steps_children_and_undos_run_in_the_context_of_the_start(string? tenant)
    {
        SagaHandle saga;
        var sagas = host.Host.Client.Sagas;
        using (Tenancy.MarketTest.Enter(tenant)) saga = await sagas.StartAsync<Onboard>(NewId(), new Letter(), null, Cancel);
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Step == "confirm");

        using (ActorsContext.Set("user", "operator")) await saga.CancelAsync(cancellationToken: Cancel);
        await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal([$"create {tenant}", $"delete {tenant}"], host.Script.CallsOf(saga.Id));
        Assert.Equal([$"dns {tenant}"], host.Script.CallsOf($"{saga.Id}-{tenant}"));
        var scope = host.Log.Entries.Single(entry => entry.Text == $"{saga.Id} delete").Scope;
        Assert.Equal((saga.Id, "create", tenant), (scope["SagaId"], scope["Step"], scope.GetValueOrDefault("Context.tenant")));
    }

    [Theory]
    [InlineData("throws", 0, "The context has no value 'user'. It has 'filter'.")]
    [InlineData("skips", 0, "The filter TenantFilter has returned without calling 'proceed'")]
    [InlineData("swallows", 2, "IOException")]
    [InlineData("repeats", 2, "The filter TenantFilter has called 'proceed' twice")]
    public async Task A_filter_cannot_make_a_job_count_as_done(string mistake, int calls, string error)
    {
        using var filter = ActorsContext.Set("filter", mistake);
        var job = await host.EnqueueAsync(new Fragile(), (_, _, _) => mistake == "swallows" ? throw new IOException() : Task.CompletedTask);

        var failed = await StopAsync(job);

        Assert.Equal((JobStatus.Failed, calls), (failed.Status, host.Script.CallsOf(job.Id).Length));
        Assert.Contains(error, failed.Error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loop_that_is_started_outside_of_the_context_has_none_and_its_starter_keeps_it()
    {
        using var tenant = ActorsContext.Set("tenant", "acme");
        using var user = ActorsContext.Set("user", "ada");
        var later = new TaskCompletionSource();
        Task<JobHandle> loop;

        using (ActorsContext.Leave()) loop = Task.Run(EnqueueLaterAsync, Cancel);
        later.SetResult();

        Assert.Empty((await StopAsync(await loop)).Context);
        Assert.Equal(2, ActorsContext.Current.Count);

        async Task<JobHandle> EnqueueLaterAsync()
        {
            await later.Task;
            return await host.EnqueueAsync(new Letter(), (_, _, _) => Task.CompletedTask);
        }
    }

    [Fact]
    public async Task A_purge_erases_the_context_and_leaves_a_job()
    {
        using var tenant = ActorsContext.Set("tenant", "leaving");
        var job = await host.EnqueueAsync(new Letter(), (_, _, _) => Task.CompletedTask);
        await StopAsync(job);

        await host.Host.PurgeJobAsync(job);

        var purged = await job.DescribeAsync(Cancel);
        Assert.Equal((JobStatus.Succeeded, true, 0), (purged.Status, purged.IsPurged, purged.Context.Count));
    }

    [Fact]
    public async Task A_tenant_leaves_by_the_tag_of_its_context_but_not_from_its_own_job()
    {
        var (tenant, actors) = ($"t{NewId()}", host.Host.Client);
        JobHandle waiting, leaving;
        using (ActorsContext.Set("tenant", tenant))
        {
            await actors.Schedules.PutAsync(tenant, new Schedule(ScheduleTarget.Enqueue(new Letter())) { Cron = "0 0 29 2 *" }, Cancel);
            waiting = await host.EnqueueAsync(new Letter(), (_, _, _) => Task.CompletedTask, new() { Delay = TimeSpan.FromDays(300) });
            leaving = await host.EnqueueAsync(new Fragile(), (_, _, token) => actors.StopAndPurgeAsync($"tenant:{tenant}", null, token));
        }

        Assert.Contains("has the tag", (await StopAsync(leaving)).Error!.Detail, StringComparison.Ordinal);
        Assert.Equal(0, (await actors.StopAndPurgeAsync($"tenant:{tenant}", cancellationToken: Cancel)).Unfinished);

        Assert.True((await waiting.DescribeAsync(Cancel)).IsPurged);
        Assert.Empty((await actors.Schedules.ListAsync(new ListSchedules { Prefix = tenant }, Cancel)).Items);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("two words", 1)]
    [InlineData("tenant", 1019)]
    public void A_context_that_is_invalid_or_too_large_is_refused_where_it_is_set(string name, int length)
    {
        Assert.Throws<ArgumentException>(() => ActorsContext.Set(name, new string('x', length)));

        Assert.Empty(ActorsContext.Current);
    }
}

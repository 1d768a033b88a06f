using Actors.Jobs;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using static Actors.Tests.Jobs.Chores;

namespace Actors.Tests.Jobs;

/// <summary>One of two silos stops while a job keeps it running.</summary>
public sealed class ClusterShutdownTests : IAsyncDisposable
{
    private readonly Chores _chores = new();
    private InProcessTestCluster _cluster = null!;

    private InProcessSiloHandle Stopping => field ??= _cluster.Silos[0];

    private InProcessSiloHandle Staying => field ??= _cluster.Silos.Single(silo => silo != Stopping);

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _chores.Running) run.Return();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task The_other_silo_takes_new_jobs_and_the_next_steps_before_the_stop_has_ended()
    {
        await StartAsync(WorkTime.Ample);
        var job = await RunJobAsync("long");
        await ClientOf(Stopping).Sagas.StartAsync("old", new ErrandInput(), cancellationToken: Cancel);
        var step = await _chores.UntilBegunAsync("old.1");
        await JoinAsync();
        _chores.Hurry("old.2", "new.1", "new.2", "short");

        var stop = BeginStop(Stopping);
        step.Return();
        var soon = new JobOptions { Id = "short", Delay = TimeSpan.FromMilliseconds(300) };
        var delayed = (await ClientOf(Stopping).Jobs.EnqueueAsync(new Chore("other"), soon, Cancel)).WaitAsync(Cancel);
        await ClientOf(Stopping).Sagas.StartAsync("new", new ErrandInput(), cancellationToken: Cancel);

        foreach (var id in new[] { "old.2", "new.1", "new.2", "short" })
        {
            Assert.Equal(Staying.SiloAddress, (await _chores.UntilBegunAsync(id)).Silo);
        }

        Assert.Equal(JobStatus.Succeeded, (await delayed.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.False(stop.IsCompleted);
        job.Return();
        await stop;
        await ClientOf(Staying).Jobs.UntilCountAsync(JobStatus.Succeeded, 2);
        Assert.Equal(["long", "new.1", "new.2", "old.1", "old.2", "short"], _chores.Begun);
    }

    [Fact]
    public async Task A_job_that_is_signalled_begins_elsewhere_only_when_its_method_has_ended()
    {
        await StartAsync(TimeSpan.FromSeconds(1));
        var job = await RunJobAsync("long");
        await JoinAsync();
        _chores.Hurry("long");
        var begunBeforeItsEnd = 0;

        // The method's own clean-up takes a while.
        using var signal = job.Token.Register(() => _ = EndSoonAsync());
        await BeginStop(Stopping);

        Assert.Equal(Staying.SiloAddress, (await _chores.UntilBegunAsync("long", attempt: 2)).Silo);
        Assert.Equal(1, begunBeforeItsEnd);

        async Task EndSoonAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), Cancel);
            begunBeforeItsEnd = _chores.Begun.Count;
            job.Throw();
        }
    }

    [Fact]
    public async Task If_all_silos_stop_a_saga_that_is_waited_for_still_ends()
    {
        await StartAsync(WorkTime.Ample);
        var first = await RunJobAsync("first");
        await JoinAsync();
        var staying = Staying;
        List<Task> stops = [BeginStop(Stopping)];
        await ClientOf(staying).Jobs.EnqueueAsync(new Chore("other"), new JobOptions { Id = "second" }, Cancel);
        var second = await _chores.UntilBegunAsync("second");
        stops.Add(BeginStop(staying));
        _chores.Hurry("s.1", "s.2");

        var saga = await ClientOf(staying).Sagas.StartAsync("s", new ErrandInput(), cancellationToken: Cancel);
        var ended = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(SagaStatus.Completed, ended.Status);
        Assert.False(first.Token.IsCancellationRequested);
        first.Return();
        await stops[0];
        second.Return();
        await stops[1];
    }

    private static ActorsClient ClientOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ActorsClient>();

    private static Task BeginStop(InProcessSiloHandle silo)
    {
        silo.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        return silo.StopSiloAsync(stopGracefully: true).WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    private async Task<Run> RunJobAsync(string id)
    {
        await ClientOf(Stopping).Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = id }, Cancel);
        return await _chores.UntilBegunAsync(id);
    }

    private async Task StartAsync(TimeSpan workTime)
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.AddActors(actors =>
        {
            _chores.AddTo(actors.AddJob<Worker, Chore>(job => job.Hold(x => x.Input.Key)));
            WorkTime.Set(actors.Services, workTime);
        });
        _cluster = builder.Build();
        await _cluster.DeployAsync(Cancel);
    }

    private async Task JoinAsync()
    {
        await _cluster.StartAdditionalSiloAsync().WaitAsync(Cancel);
        var membership = Stopping.ServiceProvider.GetRequiredService<IClusterMembershipService>();
        await Eventually.HoldsAsync(() => membership.CurrentSnapshot.GetSiloStatus(Staying.SiloAddress) == SiloStatus.Active);
    }
}

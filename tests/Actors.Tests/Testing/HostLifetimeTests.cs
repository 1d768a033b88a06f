using System.Runtime.CompilerServices;
using Actors.Hosting;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Concurrency;

namespace Actors.Tests.Testing;

public sealed class HostLifetimeTests
{
    /// <summary>A suite starts hundreds of hosts, and each has some 20 MB.</summary>
    [Fact]
    public async Task A_stopped_host_leaves_no_silo_in_memory()
    {
        var membership = await StartAndStopAsync();

        await Eventually.StepAsync(() => !membership.IsAlive, CollectAsync);

        static Task CollectAsync()
        {
            GC.Collect();
            return Task.Delay(TimeSpan.FromSeconds(2), Cancel);
        }
    }

    [Fact]
    public async Task A_host_whose_silo_does_not_start_throws_the_cause()
    {
        var cause = new FormatException("The cause.");

        var thrown = await Record.ExceptionAsync(
            () => ActorsTestHost.StartAsync(silo: silo => silo.AddStartupTask((_, _) => throw cause, ServiceLifecycleStage.RuntimeServices)));

        Assert.Same(cause, thrown?.GetBaseException());
    }

    /// <summary>Orleans would wait for it until the host's shutdown timeout, which is two minutes.</summary>
    [Fact]
    public async Task A_stateless_worker_that_is_created_while_its_silo_deactivates_grains_does_not_stay()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        host.Services.GetRequiredService<SiloEnding>().Participate(lifecycle);
        await lifecycle.OnStart(Cancel);
        await lifecycle.OnStop(Cancel);

        var index = host.Grains.GetGrain<ILockIndexGrain>("0");

        await Assert.ThrowsAsync<OrleansMessageRejectionException>(() => index.ListAsync(new ListLocks(), Cancel));
    }

    [Fact]
    public void Every_stateless_worker_behaves_so()
    {
        var workers = typeof(WorkerGrain).Assembly.GetTypes().Where(type => type.IsDefined(typeof(StatelessWorkerAttribute), inherit: true));

        Assert.Equal([typeof(WorkerGrain)], workers.Select(worker => worker.BaseType).Distinct());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<WeakReference> StartAndStopAsync()
    {
        await using var host = await ActorsTestHost.StartAsync();
        return new WeakReference(host.Services.GetRequiredService<IClusterMembershipService>());
    }
}

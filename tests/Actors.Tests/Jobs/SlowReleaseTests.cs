using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Jobs.KeyHost;

namespace Actors.Tests.Jobs;

public sealed class SlowReleaseTests
{
    [Fact]
    public async Task The_next_run_of_a_key_gets_the_lock_that_the_former_releases_slowly()
    {
        var (runs, released) = (new Syncs(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var host = await ActorsTestHost.StartAsync(runs.AddTo, silo => silo.AddIncomingGrainCallFilter(DelayReleaseAsync));
        var first = await host.Client.Jobs.EnqueueAsync(new HeldSync("first", "lock"), new() { Key = "key" }, Cancel);
        await StopAsync(first);

        var second = await host.Client.Jobs.EnqueueAsync(new HeldSync("second", "lock"), new() { Key = "key" }, Cancel);
        released.SetResult();

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(second)).Status);

        async Task DelayReleaseAsync(IIncomingGrainCallContext call)
        {
            if (call.MethodName == "WithdrawAsync") await released.Task.WaitAsync(Eventually.DefaultTimeout);
            await call.Invoke();
        }
    }
}

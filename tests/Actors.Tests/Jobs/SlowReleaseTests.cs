using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.KeyHost;
using static Actors.Tests.Sagas.JobHost;

namespace Actors.Tests.Jobs;

public sealed class SlowReleaseTests
{
    [Fact]
    public async Task A_lane_goes_on_if_the_activation_of_its_last_job_ends_during_the_release_of_the_lock()
    {
        var (runs, released) = (new Syncs(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        IGrainContext? activation = null;
        await using var host = await ActorsTestHost.StartAsync(runs.AddTo, silo => silo.AddIncomingGrainCallFilter(DelayReleaseAsync));
        var first = await host.Client.Jobs.EnqueueAsync(new HeldSync("first", "lock"), new() { Key = "key" }, Cancel);
        await StopAsync(first);

        activation!.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "The test ends it."), Cancel);
        await activation.Deactivated.WaitAsync(Eventually.DefaultTimeout, Cancel);

        // The next activation writes, so the former one meets a conflict after its end.
        var second = await host.Client.Jobs.EnqueueAsync(new HeldSync("second", "lock"), new() { Key = "key" }, Cancel);
        released.SetResult();

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(second)).Status);

        async Task DelayReleaseAsync(IIncomingGrainCallContext call)
        {
            if (call.MethodName == "WakeAsync" && call.Grain is SagaGrain) activation = call.TargetContext;
            if (call.MethodName == "WithdrawAsync") await released.Task.WaitAsync(Eventually.DefaultTimeout);
            await call.Invoke();
        }
    }
}

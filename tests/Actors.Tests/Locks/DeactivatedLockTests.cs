using Actors.Hosting;
using Actors.Locks;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Locks;

public sealed class DeactivatedLockTests
{
    /// <summary>Orleans' default directory does this to the grains of healthy silos whenever a silo leaves.</summary>
    [Fact]
    public async Task A_poll_ends_when_Orleans_deactivates_its_lock_and_does_not_hold_up_other_calls()
    {
        var contexts = new ContextNote();
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Services.AddSingleton<IIncomingGrainCallFilter>(contexts));
        var grain = host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, "report");
        Assert.IsType<LockReply.Granted>(await grain.AcquireAsync(new AcquireLock { RequestId = "first", Owner = "a" }, Cancel));
        var poll = grain.AcquireAsync(new AcquireLock { RequestId = "second", Owner = "b", Wait = TimeSpan.FromSeconds(5) }, Cancel);
        await Eventually.HoldsAsync(async () => (await host.Client.Locks.DescribeAsync("report", cancellationToken: Cancel)).Waiting == 1);
        var ending = ((IPolledGrain)contexts.Lock!.GrainInstance!).Ending;

        contexts.Lock.Deactivate(new DeactivationReason(DeactivationReasonCode.DirectoryFailure, "A silo has left."), Cancel);

        Assert.True(ending.Begun.IsCancellationRequested);
        Assert.IsType<LockReply.Waiting>(await poll.WaitAsync(Eventually.DefaultTimeout, Cancel));
    }

    private sealed class ContextNote : IIncomingGrainCallFilter
    {
        internal IGrainContext? Lock { get; private set; }

        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.Grain is ILockGrain) Lock = context.TargetContext;
            return context.Invoke();
        }
    }
}

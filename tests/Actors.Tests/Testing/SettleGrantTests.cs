using Actors.Leases;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Testing;

[SecondTier]
public sealed class SettleGrantTests
{
    [Fact]
    public async Task It_waits_for_a_grant_that_is_on_its_way_to_a_saga()
    {
        var arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Shower>(), silo => silo.AddIncomingGrainCallFilter(DelayGrantAsync));
        var first = await host.Client.Sagas.StartAsync<Shower>("first", new Room("a"), cancellationToken: Cancel);
        await host.SettleAsync(cancellationToken: Cancel);
        var second = await host.Client.Sagas.StartAsync<Shower>("second", new Room("a"), cancellationToken: Cancel);
        await host.SettleAsync(cancellationToken: Cancel);

        // Keeps the queue open. The writes that close it could make the lock due again.
        await host.Client.Sagas.StartAsync<Shower>("third", new Room("a"), cancellationToken: Cancel);
        await host.SettleAsync(cancellationToken: Cancel);

        // The next sweep moves the lock's due time to that of a retry.
        await first.TerminateAsync(cancellationToken: Cancel);
        var unsettled = await Record.ExceptionAsync(() => host.SettleAsync(TimeSpan.FromSeconds(2), Cancel));
        arrival.SetResult();
        await host.SettleAsync(cancellationToken: Cancel);

        Assert.IsType<TimeoutException>(unsettled);
        Assert.Equal("done", (await second.DescribeAsync(Cancel)).Step);

        async Task DelayGrantAsync(IIncomingGrainCallContext call)
        {
            var isGrant = call.InterfaceMethod.DeclaringType == typeof(IClaimantGrain);
            if (isGrant && $"{call.TargetId.Key}" == "shower/second") await arrival.Task.WaitAsync(Eventually.DefaultTimeout);
            await call.Invoke();
        }
    }

    public sealed record Room(string Name);

    [Saga("shower")]
    public sealed class Shower : SagaDefinition<Room>
    {
        protected override void Build(SagaBuilder<Room> saga)
            => saga.Hold("room", x => x.Input.Name, inside => inside.WaitFor<Room>("done", TimeSpan.FromDays(1)));
    }
}

using Actors.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Testing;

/// <summary>The code of a crashed node is still running in the test's process, and must not write through the next node.</summary>
public sealed class CrashedNodeTests
{
    [Fact]
    [SecondTier]
    public async Task A_subscriber_that_fails_after_the_crash_leaves_no_dead_letter()
    {
        var first = new FirstDelivery();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>().AddEntity<Copy>(),
            silo => silo.Services
                .AddSingleton(first)
                .AddSubscriber<Interrupted>("interrupted", options => options.On<Note, Noted>().FromOldest().Attempts = 1));
        await host.Client.Entities.Get<Note>("a").ExecuteAsync(new Write(1), cancellationToken: Cancel);
        await first.Begun.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await host.RestartAsync(crash: true);
        first.Ended.SetException(new ObjectDisposedException("a service of the crashed node"));

        await Copies.AssertFinalAsync(host, "a", [1]);
    }

    [Fact]
    [SecondTier]
    public async Task A_hosted_service_cannot_write_while_it_stops()
    {
        var restarted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>(),
            silo => silo.Services.AddHostedService(node => new LastWriter(node.GetRequiredService<ActorsClient>(), restarted.Task)));
        var crashed = host.Services.GetServices<IHostedService>().OfType<LastWriter>().Single();

        await host.RestartAsync(crash: true);
        restarted.SetResult();

        await Eventually.HoldsAsync(() => crashed.Writing is { IsCompleted: true });
        Assert.Null(await host.Client.Entities.Get<Note>("a").DescribeAsync(Cancel));
    }

    private sealed class LastWriter(ActorsClient actors, Task restarted) : IHostedService
    {
        internal Task? Writing { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Writing = WriteAsync();

        private async Task WriteAsync()
        {
            await restarted.WaitAsync(Eventually.DefaultTimeout);
            await actors.Entities.Get<Note>("a").ExecuteAsync(new Write(1), new ExecuteOptions { AtMostOnce = true });
        }
    }

    private sealed class FirstDelivery
    {
        internal TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Interrupted(FirstDelivery first) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            if (first.Begun.TrySetResult()) await first.Ended.Task.WaitAsync(Eventually.DefaultTimeout, CancellationToken.None);
            await context.SendAsync(context.Event.Key, new Append(((Noted)context.Data).Number), cancellationToken);
        }
    }
}

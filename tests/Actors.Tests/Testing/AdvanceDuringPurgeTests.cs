using Actors.Entities.Counters;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Testing;

public sealed class AdvanceDuringPurgeTests
{
    [Fact]
    public async Task A_move_of_the_clock_deletes_no_event_that_a_subscription_needs()
    {
        SlowPurge database = null!;
        await using var host = await ActorsTestHost.StartAsync(actors => actors.Services
            .AddSingleton<IRecordDatabase>(services => database = new SlowPurge(services.GetRequiredService<TimeProvider>())));
        await host.Client.Subscriptions.OpenAsync("behind", new OpenSubscription(new("entity/counter", []), From: ""), Cancel);
        await host.Client.Entities.Get<Counter>("visits").ExecuteAsync(new Counter.Add(1), null, Cancel);

        await host.AdvanceAsync(TimeSpan.FromDays(10));
        await database.Begun.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await host.AdvanceAsync(TimeSpan.FromDays(1));

        var kept = await database.Kept.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Contains(kept.Events, stored => stored.Key.Key == "visits");
    }

    /// <summary>The first purge that keeps events for the subscription loses the processor before it reads the clock.</summary>
    private sealed class SlowPurge(TimeProvider time) : DatabaseDecorator(new MemoryDatabase(time))
    {
        internal TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource<FeedPage> Kept { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        {
            if (eventRetention < TimeSpan.FromDays(10) || !Begun.TrySetResult()) return;

            // A clock that rightly waits gives no sign of it.
            Thread.Sleep(500);
            await Inner.PurgeAsync(eventRetention, cancellationToken);
            Kept.SetResult(await Inner.ReadFeedAsync(default, new FeedFilter(null, ""), 100, cancellationToken));
        }
    }
}

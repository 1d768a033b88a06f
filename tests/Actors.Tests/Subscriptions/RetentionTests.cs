using Actors.Feed;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Subscriptions;
using Actors.Sweeping;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>Subscriptions whose subscriber does not run.</summary>
public sealed class RetentionTests
{
    private const string Name = "forgotten";

    [Theory]
    [SecondTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_are_kept_for_30_days_and_then_the_subscription_says_that_it_has_stopped(bool isPaused)
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>());
        var subscriptions = host.Client.Subscriptions;
        await subscriptions.OpenAsync(Name, new OpenSubscription(new EventSelection("entity/note", [], ""), From: null), Cancel);
        if (isPaused) await subscriptions.ActAsync(Name, new ActOnSubscription { Verb = SubscriptionVerb.Pause }, Cancel);
        var start = (await host.Client.Events.ReadAsync(new ReadFeed(), Cancel)).Next;
        await host.Client.Entities.Get<Note>("old").ExecuteAsync(new Write(1), cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromDays(20));
        await host.Client.Entities.Get<Note>("new").ExecuteAsync(new Write(2), cancellationToken: Cancel);
        Assert.Equal((20, 2L), (await KeptDaysAsync(), (await DescribeAsync()).Lag!.Events));

        await host.AdvanceAsync(TimeSpan.FromDays(11));
        await Eventually.StepAsync(
            async () => (await DescribeAsync()).Status == SubscriptionStatus.Stopped, () => host.AdvanceAsync(TimeSpan.FromMinutes(1)));

        var stopped = await DescribeAsync();
        Assert.Equal((SubscriptionStatus.Stopped, SubscriptionRules.EventsLost), (stopped.Status, stopped.Reason));
        Assert.Equal((30, 1L, 11), (await KeptDaysAsync(), stopped.Lag!.Events, stopped.Lag.Age.Days));

        Assert.Equal(ActorsErrorCode.CursorExpired, (await Assert.ThrowsAsync<ActorsException>(() => SeekAsync(start))).Code);
        Assert.Equal(SubscriptionStatus.Active, (await SeekAsync("")).Status);
        Assert.Equal((11, 1L), (await KeptDaysAsync(), (await DescribeAsync()).Lag!.Events));

        Task<SubscriptionDescription> SeekAsync(string to) => subscriptions.ActAsync(Name, new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = to }, Cancel);

        async Task<SubscriptionDescription> DescribeAsync() => (await subscriptions.DescribeAsync(Name, Cancel))!;

        async Task<int> KeptDaysAsync() => (await host.Services.GetRequiredService<IEventConsumer>().NeedsAsync(Cancel)).Days;
    }

    [Fact]
    public async Task The_oldest_event_of_any_database_decides_what_is_kept_and_the_lag()
    {
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            for (var i = 0; i < 2; i++) actors.Services.AddSingleton<IRecordDatabase>(node => new MemoryDatabase(Clock(node)));
            actors.AddEntity<Note>();
        });
        var opened = new OpenSubscription(new EventSelection("entity/note", [], ""), From: null);
        await host.Client.Subscriptions.OpenAsync(Name, opened, Cancel);

        // The feed has the events of the first database first.
        await host.Client.Entities.Get<Note>(OpenStore.KeyIn(1)).ExecuteAsync(new Write(1), cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromDays(10));
        await host.Client.Entities.Get<Note>(OpenStore.KeyIn(0)).ExecuteAsync(new Write(2), cancellationToken: Cancel);

        Assert.Equal(10, (await host.Services.GetRequiredService<IEventConsumer>().NeedsAsync(Cancel)).Days);
        Assert.Equal(10, (await host.Client.Subscriptions.DescribeAsync(Name, Cancel))!.Lag!.Age.Days);

        static TimeProvider Clock(IServiceProvider node) => node.GetRequiredService<TimeProvider>();
    }

    [Fact]
    public async Task A_filter_that_matches_nothing_has_no_lag_and_its_name_cannot_be_taken()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>());
        var opened = new OpenSubscription(new EventSelection("entity/note", ["never"], ""), From: null);
        await host.Client.Subscriptions.OpenAsync(Name, opened, Cancel);
        await host.Client.Entities.Get<Note>("a").ExecuteAsync(new Write(1), cancellationToken: Cancel);
        Assert.Equal(new SubscriptionLag(0, TimeSpan.Zero), (await host.Client.Subscriptions.DescribeAsync(Name, Cancel))!.Lag);

        var (status, problem) = await Requests.HttpNode.SendAsync(host, HttpMethod.Put, $"/v1/subscriptions/{Name}", """{"events":{"kind":"entity/note"},"to":{"pull":{}}}""");
        Assert.Equal((409, "subscription-conflict"), (status, (string?)problem!["code"]));
    }
}

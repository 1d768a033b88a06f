using System.Collections.Concurrent;
using Actors.Feed;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Subscriptions;

[Collection(LongestFirst.Mark + nameof(SubscriberSelectionTests))]
public sealed class SubscriberSelectionTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private readonly ConcurrentQueue<EventContext> _handled = [];

    private ActorsTestHost Host => node.Host;

    [Theory]
    [InlineData("group", "entity", "noted")]
    [InlineData("audit", "subscription", "audit")]
    public async Task A_subscriber_gets_what_the_feed_selects(string name, string kind, string type)
    {
        await node.WriteAsync(name);
        await node.SubscribeAsync($"{name}-created", new { pull = new { } });

        using var subscriber = await StartAsync(name, new SubscriberOptions().On(kind, type), RecordAsync);

        await node.UntilAsync(name, found => found is { Lag.Events: 0 });
        Assert.NotEmpty(_handled);
    }

    [Fact]
    public async Task An_event_with_a_member_that_the_subscriber_does_not_know_is_handled()
    {
        await node.WriteAsync("older");

        using var subscriber = await StartAsync("older", new SubscriberOptions().On<Note, OlderBuild.Noted>(), RecordAsync);

        await node.UntilAsync("older", found => found is { Lag.Events: 0 });
        Assert.Contains(_handled, context => context.Data is OlderBuild.Noted);
    }

    [Fact]
    public async Task A_handler_that_ignores_its_token_is_timed_out()
    {
        var options = new SubscriberOptions { Attempts = 1, Timeout = TimeSpan.FromMilliseconds(100) }.On<Note, Noted>();
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await node.WriteAsync("deaf");

        using var subscriber = await StartAsync("deaf", options, _ => released.Task);

        var failed = await Copies.DeadLetterAsync(Host, "deaf");
        released.SetResult();
        Assert.Contains("0.1 s", failed.Error, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task A_build_with_fewer_events_passes_over_none_of_another_build_and_takes_over_after_it()
    {
        var keys = Enumerable.Range(0, 30).Select(i => $"builds{i}").ToList();
        using var older = await StartAsync("builds", new SubscriberOptions().On("entity/copy"), _ => Task.CompletedTask);
        await node.UntilAsync("builds", found => found is not null);
        using var newer = await StartAsync("builds", new SubscriberOptions().On("entity/copy").On("entity/note"), RecordAsync);
        await node.UntilAsync("builds", found => found.Events.Kind == "entity");

        await node.WriteAsync(keys);

        await Eventually.HoldsAsync(() => !keys.Except(_handled.Select(context => context.Event.Key)).Any());
        await newer.StopAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        await node.UntilAsync("builds", found => found.Events.Kind == "entity/copy");
    }

    [Fact]
    public async Task A_new_subscriber_begins_at_the_start_of_its_host_however_late_it_reaches_the_cluster()
    {
        await node.WriteAsync("late-before");
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        using var subscriber = node.CreateSubscriber("late", new SubscriberOptions().On<Note, Noted>(), RecordAsync);
        await node.WriteAsync("late-during");
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));

        await subscriber.StartAsync(Cancel);

        Assert.Null((await node.UntilAsync("late", found => found is { Lag.Events: 0 })).Warning);
        Assert.Equal(["late-during"], _handled.Select(context => context.Event.Key).Distinct());
    }

    [Theory]
    [InlineData("asks", true)]
    [InlineData("plain", false)]
    public async Task Only_a_subscriber_that_names_the_type_learns_of_a_purge(string name, bool asks)
    {
        await node.WriteAsync(name);
        await Host.Client.Entities.PurgeAsync("note", name, null, Cancel);
        var options = new SubscriberOptions().On("entity/note", asks ? ["noted", FeedEvent.PurgedType] : []);

        using var subscriber = await StartAsync(name, options, RecordAsync);

        Assert.Null((await node.UntilAsync(name, found => found is { Lag.Events: 0 })).Warning);
        Assert.Equal(asks ? [FeedEvent.PurgedType] : [], _handled.Select(context => context.Event.Type).Distinct());
    }

    [Fact]
    public void A_build_that_would_skip_purges_does_not_serve_one_that_asks_for_them()
    {
        var all = new EventSelection("entity/note", []);
        var plain = new SubscriptionConfiguration { Events = all, Filters = [all] };
        var asking = plain with { Filters = [all, all with { Types = [FeedEvent.PurgedType] }] };

        Assert.Equal((false, true), (plain.Serves(asking), asking.Serves(plain)));
    }

    private Task RecordAsync(EventContext context)
    {
        _handled.Enqueue(context);
        return Task.CompletedTask;
    }

    private async Task<SubscriberService> StartAsync(string name, SubscriberOptions options, Func<EventContext, Task> handle)
    {
        var service = node.CreateSubscriber(name, options.FromOldest(), handle);
        await service.StartAsync(Cancel);
        return service;
    }

    private static class OlderBuild
    {
        internal sealed record Noted;
    }
}

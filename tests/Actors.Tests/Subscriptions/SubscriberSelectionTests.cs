using System.Collections.Concurrent;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Subscriptions;

public sealed class SubscriberSelectionTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private readonly ConcurrentQueue<EventContext> _handled = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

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

    private Task RecordAsync(EventContext context)
    {
        _handled.Enqueue(context);
        return Task.CompletedTask;
    }

    private async Task<SubscriberService> StartAsync(string name, SubscriberOptions options, Func<EventContext, Task> handle)
    {
        options.FromOldest().KeyPrefix = name;
        var settings = options.ToSettings(name, inBatches: false);
        var service = new SubscriberService(settings, options, (_, events, _) => handle(events[0]), Host.Services);
        await service.StartAsync(Cancel);
        return service;
    }

    private static class OlderBuild
    {
        internal sealed record Noted;
    }
}

using Actors.Feed;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Actors.Tests.Streams;

public sealed class StreamTests
{
    private readonly Readings _readings = new();

    [Fact]
    [SecondTier]
    public async Task A_grain_gets_all_events_of_its_key_in_order_and_again_after_everything_was_down()
    {
        await using var host = await StartAsync();
        for (var i = 1; i <= 20; i++) await WriteAsync(host, $"a{i % 3}", i);
        for (var key = 0; key < 3; key++) await UntilAsync($"a{key}", Enumerable.Range(1, 20).Where(i => i % 3 == key));

        await host.RestartAsync();
        _readings.Clear();
        await WriteAsync(host, "a0", 21);
        await WriteAsync(host, "a0", 24);
        await UntilAsync("a0", [3, 6, 9, 12, 15, 18, 21, 24]);
    }

    [Fact]
    [SecondTier]
    public async Task An_event_that_a_grain_refuses_holds_only_its_key_and_is_kept_for_an_operator()
    {
        _readings.Illegible["a"] = 2;
        await using var host = await StartAsync();
        for (var i = 1; i <= 3; i++) await WriteAsync(host, "a", i);
        await WriteAsync(host, "b", 2);
        await UntilAsync("b", [2]);
        var failed = await Copies.DeadLetterAsync(host, "streams-actors");
        Assert.Equal(("a", "noted", 2, 1L), (failed.Key, failed.Type, failed.Attempts, failed.Waiting));
        await UntilAsync("a", [1]);

        _readings.Illegible.Clear();
        await host.Client.Subscriptions.ActAsync("streams-actors", new ActOnSubscription { Verb = SubscriptionVerb.Retry }, Cancel);
        await UntilAsync("a", [1, 2, 3]);
    }

    [Fact]
    [SecondTier]
    public async Task A_grain_that_cannot_have_the_key_of_an_event_delays_no_other_events()
    {
        await using var host = await StartAsync();
        await using var held = await host.Client.Locks.AcquireAsync("{a}", cancellationToken: Cancel);
        await host.Client.Locks.BreakAsync("{a}", held.FencingToken, "test", Cancel);
        var failed = await Copies.DeadLetterAsync(host, "streams-actors");
        Assert.Equal(("lock", "{a}"), (failed.Kind, failed.Key));
        Assert.Contains("not a valid GUID", failed.Error, StringComparison.Ordinal);

        // The braces put both keys into one lane.
        await WriteAsync(host, "{a}-1", 1);
        await UntilAsync("{a}-1", [1]);
    }

    [Fact]
    public async Task What_grains_publish_is_stored_in_one_commit_and_reaches_the_grains_of_the_stream()
    {
        await using var host = await StartAsync();
        var publisher = host.Grains.GetGrain<IPagePublisher>("home");
        host.LoseReply("home");
        await publisher.PublishAsync(new PageViewed(1));
        await publisher.PublishAllAsync([new PageViewed(2), new PageViewed(3)]);

        // One of the replies was lost, and one commit has two events.
        var stored = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "stream/pages" }, Cancel);
        Assert.Equal([("page-viewed", "{\"number\":1}"), ("page-viewed", "{\"number\":2}"), ("page-viewed", "{\"number\":3}")], stored.Events.Select(one => (one.Type, one.Data)));
        Assert.Equal(2, stored.Events.DistinctBy(one => one.Version).Count());
        await UntilAsync("home", [1, 2, 3]);
        await UntilAsync("page-viewed", [1, 2, 2]);
    }

    private Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Note>(),
        silo =>
        {
            silo.Services.AddSingleton(_readings);
            silo.AddActorsStreams("actors", options => options.FromOldest().Attempts = 2);

            // The first event of a process loads all types of its assemblies, which are many here.
            silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Eventually.DefaultTimeout);
        });

    private static Task<NoteState> WriteAsync(ActorsTestHost host, string key, int number)
        => host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);

    private async Task UntilAsync(string key, IEnumerable<int> expected)
    {
        int[] numbers = [.. expected];
        await Eventually.HoldsAsync(() => _readings.Of(key).Length >= numbers.Length, $"'{key}' has read {numbers.Length} events");
        Assert.Equal(numbers, _readings.Of(key));
    }
}

using System.Net.Http.Json;
using System.Text.Json;
using Actors.Feed;
using Actors.Security;
using Actors.Subscriptions;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

/// <summary>An event that has not had its effect is visible.</summary>
[SecondTier]
public sealed class UndeliveredEventTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    [Fact]
    public async Task Lag_counts_failed_events_and_those_behind_them()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, 503);
        await node.SubscribeAsync("down", Webhook(receiver));

        await node.WriteAsync("down", "down", "down");

        var subscription = await node.UntilAsync("down", found => found.Failed is [{ Waiting: 2 }]);
        Assert.Equal(3, subscription.Lag!.Events);
        Assert.NotEqual(TimeSpan.Zero, subscription.Lag.Age);
    }

    [Fact]
    public async Task The_overview_names_a_subscription_with_dead_letters()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, 500);
        await node.SubscribeAsync("dead", Webhook(receiver), attempts: 1);

        await node.WriteAsync("dead");

        var problems = await Eventually.ReadAsync(ProblemsAsync, found => found.Count > 0);
        Assert.Equal(1, problems[0].GetProperty("deadLetters").GetInt32());

        async Task<List<JsonElement>> ProblemsAsync()
        {
            var overview = await node.Host.Http.GetFromJsonAsync<JsonElement>("/v1/overview", Cancel);
            var all = overview.GetProperty("subscriptionProblems").EnumerateArray();
            return [.. all.Where(problem => problem.GetProperty("name").ValueEquals("dead"))];
        }
    }

    [Fact]
    public async Task An_event_fails_if_another_one_has_started_its_saga()
    {
        await node.SubscribeAsync("twice", new { saga = new { definition = "archive-note" } }, attempts: 1);

        await node.WriteAsync("twice", "twice");

        var subscription = await node.UntilAsync("twice", found => found.Lag!.Events == 0 || !found.Failed.IsEmpty);
        Assert.Contains("Another event", Assert.Single(subscription.Failed).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_subscription_that_feeds_itself_ends_in_a_dead_letter()
    {
        var events = new { kind = "entity/note", prefix = "loop", types = new[] { "noted" } };
        await node.PutAsync("loop", new { events, to = new { command = new { type = "note", name = "write" } }, attempts = 1 });

        await node.WriteAsync("loop");

        var subscription = await node.UntilAsync("loop", found => !found.Failed.IsEmpty);
        Assert.Contains("loop", subscription.Failed[0].Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wide_loop_is_stopped_sooner()
    {
        var events = new { kind = "entity/note", prefix = "wide", types = new[] { "noted" } };
        await node.PutAsync("wide", new { events, to = new { command = new { type = "note", name = "write" } }, attempts = 1 });

        new CalledBy("entity/sender/a") { Chain = new(Hops: 1, Width: 1000) }.Enter();
        await node.WriteAsync("wide");

        var subscription = await node.UntilAsync("wide", found => !found.Failed.IsEmpty);
        Assert.Equal(6, EventIds.HopsOf(subscription.Failed[0].Id));
    }

    [Fact]
    public async Task A_loop_through_a_subscriber_goes_on_and_is_reported()
    {
        const int Rounds = 20;
        using var counted = new MetricCollector<long>(null, SubscriberInstruments.MeterName, "actors.subscriber.loops");
        using var subscriber = node.CreateSubscriber("circle", new SubscriberOptions().On<Note, Noted>().FromOldest(), AnswerAsync);
        await subscriber.StartAsync(Cancel);

        await node.WriteAsync("circle");

        var note = node.Host.Client.Entities.Get<Note>("circle");
        await Eventually.ReadAsync(() => note.DescribeAsync(Cancel), found => found!.State.Number == Rounds);
        Assert.Contains("loop", (await node.DescribeAsync("circle")).Warning, StringComparison.Ordinal);
        Assert.Contains(counted.GetMeasurementSnapshot(), measurement => measurement.Tags["subscription"] is "circle");
        await Eventually.HoldsAsync(async () =>
        {
            var overview = await node.Host.Http.GetFromJsonAsync<JsonElement>("/v1/overview", Cancel);
            return overview.GetProperty("subscriptionsInLoops").EnumerateArray().Any(name => name.GetString() == "circle");
        });

        static Task AnswerAsync(EventContext context) => context.Data is Noted { Number: < Rounds } noted
            ? context.SendWithoutReplyAsync(context.Event.Key, new Write(noted.Number + 1))
            : Task.CompletedTask;
    }

    [Fact]
    public async Task Each_further_command_of_a_subscriber_widens_its_chain()
    {
        using var subscriber = node.CreateSubscriber("fan", new SubscriberOptions().On<Note, Noted>().FromOldest(), async context =>
        {
            for (var i = 0; i < 3; i++) await context.SendWithoutReplyAsync($"spread{i}", new Write(1));
        });
        await node.WriteAsync("fan");

        await subscriber.StartAsync(Cancel);

        await node.UntilAsync("fan", found => found is { Lag.Events: 0 });
        var caused = await node.Host.Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = "spread", Limit = 1000 }, Cancel);
        Assert.Equal([1, 2, 3], caused.Events.Select(read => read.Chain.Width));
    }

    [Fact]
    public async Task A_consumer_that_names_the_type_pulls_a_purge()
    {
        var events = new { kind = "entity/note", prefix = "erased", types = new[] { FeedEvent.PurgedType } };
        await node.WriteAsync("erased");
        await node.PutAsync("erased", new { events, to = new { pull = new { } } });

        await node.Host.Client.Entities.PurgeAsync("note", "erased", null, Cancel);

        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/subscriptions/erased/pull");
        request.Content = JsonContent.Create(new { });
        request.Headers.Add("Prefer", "wait=30");
        using var reply = await node.Host.Http.SendAsync(request, Cancel);
        var pulled = (await reply.Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("events")[0];
        Assert.Equal((FeedEvent.PurgedType, "{}"), ($"{pulled.GetProperty("type")}", $"{pulled.GetProperty("data")}"));
    }

    [Theory]
    [InlineData(SubscriptionRules.LagMax - 1, false)]
    [InlineData(SubscriptionRules.LagMax, true)]
    public void A_lag_says_if_it_is_a_lower_bound(long events, bool expected)
    {
        var lag = JsonSerializer.SerializeToElement(new SubscriptionLag(events, TimeSpan.Zero));

        Assert.Equal(expected, lag.GetProperty("IsLowerBound").GetBoolean());
    }
}

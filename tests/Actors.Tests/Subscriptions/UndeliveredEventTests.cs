using System.Net.Http.Json;
using System.Text.Json;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

/// <summary>An event that has not had its effect is visible.</summary>
[SecondTier]
public sealed class UndeliveredEventTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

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
}

using Actors.Subscriptions;
using Actors.Tests.Outbound;
using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

[SecondTier]
public sealed class SubscriptionChangeTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    [Fact]
    public async Task Events_after_a_change_follow_the_new_selection()
    {
        await using var receiver = await Receiver.StartAsync();
        var selected = KeysOfOneLane("wider-a", 1)[0];
        var added = KeysOfOneLane("wider-b", 5);
        await node.PutAsync("wider", new { events = Notes("wider-a"), to = Webhook(receiver) });
        await node.WriteAsync(selected);
        await ReceivedAsync(receiver, [selected]);

        await node.SubscribeAsync("wider", Webhook(receiver));
        await node.WriteAsync([.. added, selected]);

        await ReceivedAsync(receiver, added);
    }

    [Fact]
    public async Task A_deleted_webhook_gets_no_later_event_and_its_successor_gets_all()
    {
        await using var deleted = await Receiver.StartAsync();
        await using var successor = await Receiver.StartAsync();
        var keys = KeysOfOneLane("moved", 10);
        await node.SubscribeAsync("moved", Webhook(deleted));
        await node.WriteAsync(keys[0]);
        await ReceivedAsync(deleted, [keys[0]]);

        await node.Host.Client.Subscriptions.DeleteAsync("moved", Cancel);
        await node.PutAsync("moved", new { events = Notes("moved"), to = Webhook(successor), from = "" });
        await node.WriteAsync(keys.Skip(1));

        await ReceivedAsync(successor, keys);
        Assert.Equal([keys[0]], deleted.Requests.Select(KeyOf).Distinct());
    }

    [Fact]
    public async Task A_webhook_keeps_its_key_until_its_subscription_is_deleted()
    {
        await using var receiver = await Receiver.StartAsync();
        var first = await KeyAsync(attempts: 1);
        Assert.Equal(first, await KeyAsync(attempts: 2));

        await node.Host.Client.Subscriptions.DeleteAsync("keyed", Cancel);

        Assert.NotEqual(first, await KeyAsync(attempts: 1));

        async Task<string?> KeyAsync(int attempts)
            => (await node.SubscribeAsync("keyed", Webhook(receiver), attempts)).GetProperty("signingKey").GetString();
    }

    [Fact]
    public async Task A_repeated_action_changes_nothing_also_after_another_one()
    {
        await node.SubscribeAsync("repeated", new { pull = new { } });
        await node.ActAsync("repeated", SubscriptionVerb.Pause, "first");
        await node.ActAsync("repeated", SubscriptionVerb.Resume, "second");

        await node.ActAsync("repeated", SubscriptionVerb.Pause, "first");

        Assert.Equal(SubscriptionStatus.Active, (await node.DescribeAsync("repeated")).Status);
    }

    [Fact]
    public async Task Another_action_under_a_used_request_id_is_refused()
    {
        await node.SubscribeAsync("reused", new { pull = new { } });
        await node.ActAsync("reused", SubscriptionVerb.Pause, "first");

        var refused = await Assert.ThrowsAsync<ActorsException>(() => node.ActAsync("reused", SubscriptionVerb.Resume, "first"));

        Assert.Equal(ActorsErrorCode.RequestIdReused, refused.Code);
    }

    [Theory]
    [InlineData("order", "order-confirmed")]
    [InlineData("entity/no\0te", "noted")]
    [InlineData("lock", "lock-granted")]
    public async Task A_selection_that_can_never_match_is_refused(string kind, string type)
    {
        var body = new { events = new { kind, types = new[] { type } }, to = new { pull = new { } } };

        var problem = await node.PutAsync("never", body, succeeds: false);

        Assert.Equal("invalid-request", problem.GetProperty("code").GetString());
    }
}

using System.Text.Json;
using Actors.Leaders.Partitions;
using Actors.Subscriptions;
using Actors.Tests.Outbound;
using Actors.Tests.Support;

using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

[SecondTier]
public sealed class SlowKeyTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private SubscriptionClient Subscriptions => node.Host.Client.Subscriptions;

    [Fact]
    public async Task An_unacknowledged_event_holds_back_neither_other_keys_nor_their_saved_progress()
    {
        var keys = KeysOfOneLane("unanswered", 40);
        await node.SubscribeAsync("unanswered", new { pull = new { } });
        await node.WriteAsync(keys[0]);
        Assert.Single(await Subscriptions.PullAsync("unanswered", 1, Eventually.DefaultTimeout, Cancel));

        await node.WriteAsync(keys);
        var handled = new List<string>();
        await Eventually.StepAsync(() => handled.Count >= 39, async () => handled.AddRange(await HandleAsync("unanswered", 100)));

        Assert.Equal(keys.Skip(1).Order(), handled.Order());
        Assert.Empty((await node.UntilAsync("unanswered", found => found.Lag!.Events == 2)).Failed);
    }

    [Fact]
    public async Task An_acknowledged_event_does_not_come_again_when_the_offer_of_an_earlier_one_expires()
    {
        var keys = KeysOfOneLane("expiring", 2);
        await node.WriteAsync(keys[0], keys[0], keys[1]);
        await node.PutAsync("expiring", new { events = Notes("expiring"), to = new { pull = new { } }, from = "" });
        await Eventually.HoldsAsync(() => Offers().Count() >= 2);
        var handled = await HandleAsync("expiring", 2);

        await Eventually.HoldsAsync(() => Offers().Count() >= 4, "an offer was repeated");
        await Eventually.StepAsync(
            async () => (await node.DescribeAsync("expiring")).Lag!.Events == 0,
            async () => handled.AddRange(await HandleAsync("expiring", 10)));

        Assert.Equal(3, handled.Count);

        IEnumerable<OfferEvent> Offers() => node.Calls.Started<OfferEvent>().Where(offer => keys.Contains(offer.Event.Key));
    }

    [Fact]
    public async Task The_backlog_of_a_dead_letter_arrives_in_batches()
    {
        await using var receiver = await Receiver.StartAsync();
        await FailAsync("batches", receiver, new { webhook = new { url = receiver.Address, batch = new { max = 10, withinSeconds = 0 } } });
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, 200);

        await node.ActAsync("batches", SubscriptionVerb.Retry);

        await node.UntilAsync("batches", found => found is { Failed: [], Lag.Events: 0 });
        Assert.Equal([1, 10, 10], receiver.Requests.Select(request => JsonElement.Parse(request.Body).GetArrayLength()));
    }

    [Fact]
    public async Task The_progress_within_a_backlog_is_saved()
    {
        await using var receiver = await Receiver.StartAsync();
        await FailAsync("saved", receiver, Webhook(receiver));
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        receiver.Answer = (_, http) => receiver.Requests.Count <= 5 ? Task.CompletedTask : released.Task.WaitAsync(http.RequestAborted);

        await node.ActAsync("saved", SubscriptionVerb.Retry);

        Assert.Empty((await node.UntilAsync("saved", found => found.Lag!.Events == 16)).Failed);
        released.SetResult();
    }

    [Fact]
    public async Task A_lane_moves_to_another_owner_although_a_webhook_hangs()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Task.Delay(Timeout.Infinite, http.RequestAborted);
        var keys = Enumerable.Range(0, 60).Select(i => $"moving{i}").ToList();
        await node.SubscribeAsync("moving", Webhook(receiver));
        await node.WriteAsync(keys);
        await ReceivedAsync(receiver, keys);

        await using var other = await node.Host.Client.Leaders.Partitions.JoinAsync(
            SubscriptionRules.GroupPrefix + "moving",
            "other",
            new JoinOptions { Partitions = SubscriptionRules.Lanes },
            (_, stopping) => Task.Delay(Timeout.Infinite, stopping),
            Cancel);

        await Eventually.HoldsAsync(() => other.Owned.Length == SubscriptionRules.Lanes / 2);
        Assert.Empty((await node.DescribeAsync("moving")).Failed);
        await Subscriptions.DeleteAsync("moving", Cancel);
    }

    /// <summary>Leaves a dead letter with 20 events behind it.</summary>
    private async Task FailAsync(string name, Receiver receiver, object to)
    {
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, 500);
        await node.SubscribeAsync(name, to, attempts: 1);
        await node.WriteAsync(Enumerable.Repeat(name, 21));
        await node.UntilAsync(name, found => found.Failed is [{ RetryAt: null, Waiting: 20 }]);
        receiver.Requests.Clear();
    }

    private async Task<List<string>> HandleAsync(string name, int max)
    {
        var events = await Subscriptions.PullAsync(name, max, TimeSpan.FromMilliseconds(200), Cancel);
        await Subscriptions.AcknowledgeAsync(name, new AcknowledgeEvents([.. events.Select(pulled => pulled.Id)], []), Cancel);
        return [.. events.Select(pulled => pulled.Key)];
    }
}

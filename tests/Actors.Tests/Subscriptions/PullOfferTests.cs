using Actors.Feed;
using Actors.Subscriptions;
using Actors.Tests.Support;
using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

/// <summary>What becomes of the events that wait for a consumer, or that one has taken.</summary>
[Collection(LongestFirst.Mark + nameof(PullOfferTests))]
public sealed class PullOfferTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private static readonly object Pull = new { pull = new { } };

    private static readonly FeedEvent Offered = new()
    {
        Kind = "entity/note",
        Key = "a",
        Type = "noted",
        Cursor = "",
        Id = Guid.NewGuid(),
        Version = 1,
        At = default,
        Data = "{}",
    };

    private SubscriptionClient Subscriptions => node.Host.Client.Subscriptions;

    [Fact]
    public async Task A_deleted_subscription_has_no_events()
    {
        await OfferAsync("deleted");

        await Subscriptions.DeleteAsync("deleted", Cancel);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => Subscriptions.PullAsync("deleted", cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.NotFound, refused.Code);
    }

    [Theory]
    [InlineData("recreated", true)]
    [InlineData("narrowed", false)]
    public async Task A_consumer_gets_no_events_of_an_earlier_definition(string name, bool deletes)
    {
        await OfferAsync(name);

        if (deletes) await Subscriptions.DeleteAsync(name, Cancel);
        await node.PutAsync(name, new { events = Notes(deletes ? name : "other"), to = Pull });

        Assert.Empty(await Subscriptions.PullAsync(name, cancellationToken: Cancel));
    }

    [Fact]
    public async Task An_event_that_was_offered_before_its_purge_is_not_pulled_after_it()
    {
        await OfferAsync("purged");

        await node.Host.Client.Entities.Get<Note>("purged").PurgeAsync(cancellationToken: Cancel);

        Assert.Empty(await Subscriptions.PullAsync("purged", cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_paused_subscription_has_no_events_until_it_is_resumed()
    {
        await OfferAsync("paused");

        await node.ActAsync("paused", SubscriptionVerb.Pause);
        Assert.Empty(await Subscriptions.PullAsync("paused", cancellationToken: Cancel));

        await node.ActAsync("paused", SubscriptionVerb.Resume);
        Assert.Single(await Subscriptions.PullAsync("paused", 1, Eventually.DefaultTimeout, Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task An_event_that_is_not_acknowledged_fails_at_its_timeout()
    {
        await node.PutAsync("short", new { events = Notes("none"), to = Pull });
        var offer = new OfferEvent(Offered, TimeSpan.FromMilliseconds(100));

        // Nobody takes this one, so it ends when its call has waited for as long as it may.
        var untaken = node.Host.Grains.GetGrain<IPullGrain>("unused").OfferAsync(offer, Cancel);
        var taken = Subscriptions.OfferAsync("short", offer, Cancel);
        await Subscriptions.PullAsync("short", 1, Eventually.DefaultTimeout, Cancel);

        Assert.Same(taken, await Task.WhenAny(untaken, taken));
        await untaken;
    }

    [Fact]
    [SecondTier]
    public async Task An_acknowledgement_that_no_lane_has_waited_for_does_not_count_for_a_later_delivery()
    {
        await node.PutAsync("sought", new { events = Notes("none"), to = Pull });
        var offer = new OfferEvent(Offered, TimeSpan.FromHours(1)) { Delivery = Guid.NewGuid() };
        var abandoned = Subscriptions.OfferAsync("sought", offer, Cancel);
        await Subscriptions.PullAsync("sought", 1, Eventually.DefaultTimeout, Cancel);
        Assert.Equal(OfferStatus.Taken, (await abandoned).Status);
        await Subscriptions.AcknowledgeAsync("sought", new AcknowledgeEvents([Offered.Id], []), Cancel);

        var afterSeek = await Subscriptions.OfferAsync("sought", offer with { Delivery = Guid.NewGuid() }, Cancel);

        Assert.Equal(OfferStatus.Open, afterSeek.Status);
    }

    [Fact]
    public async Task The_repeat_of_a_pull_gets_the_events_whose_answer_was_lost_and_no_other_pull_does()
    {
        await OfferAsync("repeated");
        var pull = Guid.NewGuid();
        var lost = Assert.Single(await TakeAsync("repeated", pull, attempt: 1, Eventually.DefaultTimeout));

        Assert.Empty(await TakeAsync("repeated", Guid.NewGuid(), attempt: 2));
        Assert.Equal(lost.Id, Assert.Single(await TakeAsync("repeated", pull, attempt: 2)).Id);
        Assert.Equal(1, await Subscriptions.AcknowledgeAsync("repeated", new AcknowledgeEvents([lost.Id], []), Cancel));
    }

    [Fact]
    public async Task An_attempt_that_arrives_after_its_repeat_takes_no_events()
    {
        await node.SubscribeAsync("overtaken", Pull);
        var pull = Guid.NewGuid();
        Assert.Empty(await TakeAsync("overtaken", pull, attempt: 2));
        await node.WriteAsync("overtaken");

        Assert.Empty(await TakeAsync("overtaken", pull, attempt: 1, Eventually.DefaultTimeout));

        Assert.Single(await Subscriptions.PullAsync("overtaken", 1, Eventually.DefaultTimeout, Cancel));
    }

    [Fact]
    public async Task A_pull_without_a_number_is_refused_instead_of_finding_nothing()
    {
        var pulled = await node.Host.Grains.GetGrain<IPullGrain>("any").TakeAsync(new TakeEvents(1, default, default, 0), Cancel);

        Assert.Contains("Update its packages", pulled.Refusal?.Detail, StringComparison.Ordinal);
    }

    private async Task<IEnumerable<FeedEvent>> TakeAsync(string name, Guid pull, int attempt, TimeSpan wait = default)
        => (await node.Host.Grains.GetGrain<IPullGrain>(name).TakeAsync(new TakeEvents(1, wait, pull, attempt), Cancel)).Events;

    private async Task OfferAsync(string name)
    {
        await node.SubscribeAsync(name, Pull);
        await node.WriteAsync(name);
        await Eventually.HoldsAsync(() => node.Calls.Started<OfferEvent>().Any(offer => offer.Event.Key == name), "the event is offered");
    }
}

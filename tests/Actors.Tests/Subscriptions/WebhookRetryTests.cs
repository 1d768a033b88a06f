using Actors.Feed;
using Actors.Outbound;
using Actors.Subscriptions;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Subscriptions;

/// <summary>Two lanes that share the circuit breaker of their webhook.</summary>
public sealed class WebhookRetryTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly LaneWorld[] _lanes = [new(new LaneLimits()), new(new LaneLimits())];
    private readonly Sender _sender = new();
    private readonly WebhookDelivery _webhook;

    public WebhookRetryTests() => _webhook = new WebhookDelivery("hook", new Destination(), _sender, actors: null!, _time);

    [Theory]
    [InlineData(null)]
    [InlineData(5)]
    public void A_key_that_always_fails_does_not_starve_the_retries_of_another_lane(int? retryAfterSeconds)
    {
        _sender.RetryAfterSeconds = retryAfterSeconds;
        _lanes[0].Commit("bad");
        _lanes[1].Commit("good");
        Run(seconds: 60);

        _sender.Accepted = "good";
        Run(seconds: 80);

        Assert.Empty(_lanes[1].Lane.Failed);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    public void A_key_that_is_always_asked_to_wait_holds_the_others_once(int seconds)
    {
        (_sender.Accepted, _sender.RetryAfterSeconds) = ("good", seconds);
        _lanes[0].Commit("bad");
        Run(seconds: 3);
        _lanes[1].Commit("good");
        Run(seconds + 3);

        for (var round = 0; round < 30; round++)
        {
            _lanes[1].Commit("good");
            Run(seconds: 3);
            Assert.Equal($"{_lanes[1].Feed.Count}", _lanes[1].Lane.Position);
        }
    }

    [Fact]
    public void A_webhook_that_asks_all_events_to_wait_gets_one_request_after_each_pause()
    {
        _sender.RetryAfterSeconds = 30;
        for (var key = 0; key < 20; key++) _lanes[key % 2].Commit($"key-{key}");

        Run(seconds: 305);

        Assert.InRange(_sender.Requests, 9, 11);
    }

    [Fact]
    public void A_webhook_that_is_down_gets_each_event_about_once_a_minute()
    {
        for (var key = 0; key < 20; key++) _lanes[key % 2].Commit($"key-{key}");
        Run(seconds: 60);
        _sender.Requests = 0;

        Run(seconds: 300);

        Assert.InRange(_sender.Requests, 20 * 3, (20 * 5) + 30);
    }

    private void Run(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            foreach (var lane in _lanes) lane.Run(seconds: 1, Deliver);
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>The sender answers at once, so nothing waits here.</summary>
    private DeliveryOutcome Deliver(LaneAction.Deliver delivery)
        => _webhook.DeliverAsync(delivery, CancellationToken.None).GetAwaiter().GetResult();

    private sealed class Sender : IWebhookSender
    {
        internal string? Accepted { get; set; }

        internal int? RetryAfterSeconds { get; set; }

        internal int Requests { get; set; }

        public Task<OutboundReply> SendAsync(
            string subscription, Destination to, IReadOnlyList<FeedEvent> events, CancellationToken cancellationToken)
        {
            Requests++;
            var refusal = new OutboundReply(503, "") { IsOutage = true, RetryAfter = RetryAfterSeconds * TimeSpan.FromSeconds(1) };
            return Task.FromResult(events[0].Key == Accepted ? new OutboundReply(200, "") : refusal);
        }
    }
}

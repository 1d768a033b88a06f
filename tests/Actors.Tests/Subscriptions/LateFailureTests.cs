using Actors.Feed;
using Actors.Leaders.Partitions;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Subscriptions;

public sealed class LateFailureTests
{
    [Fact]
    public async Task A_handler_that_throws_after_its_lane_has_stopped_waiting_is_logged()
    {
        var (time, logger, handler) = (new FakeTimeProvider(), new FakeLogger(), new SlowHandler());
        var subscription = new OpenSubscription(new("entity/page", []), From: null);
        var settings = new SubscriberSettings("late", subscription, Attempts: 1, TimeSpan.FromSeconds(1));
        var owned = new PartitionContext("late", "a", new PartitionTerm(0, 1), CancellationToken.None, CancellationToken.None);
        var received = new FeedEvent
        {
            Cursor = "1",
            Id = Guid.NewGuid(),
            Kind = "entity/page",
            Key = "a",
            Version = 1,
            Type = "put",
            At = time.GetUtcNow(),
            Data = "{}",
        };
        var pending = new PendingEvent { Event = received, Key = null!, Before = "", Sequence = 1 };
        var delivery = new LaneAction.Deliver([pending], DeliveryKind.Single);
        var running = new DeliveryRunner(settings, owned, handler, time, logger).RunAsync(delivery, permit: null, Cancel);
        time.Advance(TimeSpan.FromMinutes(1));
        await running.WaitAsync(Eventually.DefaultTimeout, Cancel);

        var thrown = new InvalidOperationException();
        handler.Outcome.SetException(thrown);

        await Eventually.HoldsAsync(() => logger.Collector.Count > 0);
        Assert.Equal((LogLevel.Warning, thrown), (logger.LatestRecord.Level, logger.LatestRecord.Exception));
    }

    private sealed class SlowHandler : IDeliveryTarget
    {
        internal TaskCompletionSource<DeliveryOutcome> Outcome { get; } = new();

        public Task<IDisposable?> EnterAsync(CancellationToken cancellationToken) => Task.FromResult<IDisposable?>(null);

        public Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, long term, CancellationToken cancellationToken)
            => Outcome.Task;
    }
}

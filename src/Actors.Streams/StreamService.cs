using Actors.Feed;
using Actors.Hosting;
using Actors.Subscriptions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Streams;

/// <summary>Handles the events of a subscription by delivering them to grains.</summary>
internal sealed class StreamService(
    string subscription, SubscriberOptions options, StreamAdapter adapter, StreamSubscribers subscribers, SubscriberRegistry registry,
    BackgroundBudget budget, ActorsClient actors, TimeProvider time, ILogger<SubscriberHost> logger)
    : BackgroundService
{
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await registry.RegisterAsync(cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var settings = options.ToSettings(subscription, inBatches: false);
        return new SubscriberHost(settings, new HandlerTarget(HandleAsync, budget), actors, time, logger).RunAsync(stoppingToken);
    }

    private async Task HandleAsync(IReadOnlyList<FeedEvent> events, long term, CancellationToken cancellationToken)
    {
        if (!options.TryFind(events[0], out _)) return;
        var stream = EventBatch.StreamOf(events[0]);
        await subscribers.RequireAllAsync(stream, cancellationToken).ConfigureAwait(false);
        if (subscribers.Exist(stream)) await adapter.DeliverAsync(events[0], cancellationToken).ConfigureAwait(false);

        // A silo may have left before Orleans looked for the grains.
        await subscribers.RequireAllAsync(stream, cancellationToken).ConfigureAwait(false);
    }
}

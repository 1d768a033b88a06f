using Actors.Feed;
using Actors.Hosting;
using Actors.Subscriptions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Streams;

/// <summary>Handles the events of a subscription by delivering them to grains.</summary>
internal sealed class StreamService(
    StreamSubscription subscription, StreamAdapter adapter, StreamSubscribers subscribers, SubscriberRegistry registry,
    BackgroundBudget budget, ActorsClient actors, TimeProvider time, ILogger<SubscriberHost> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private bool _isRegistered;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (BuildTool.IsRunning) return;
        _isRegistered = await registry.TryRegisterAsync(cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // A store that takes no write at the moment is no reason for a silo to stay down.
        while (!_isRegistered)
        {
            await Task.Delay(RetryPause, time, stoppingToken).ConfigureAwait(false);
            _isRegistered = await registry.TryRegisterAsync(stoppingToken).ConfigureAwait(false);
        }

        var target = new HandlerTarget(HandleAsync, budget);
        var host = new SubscriberHost(subscription.Settings, target, actors, time, logger, subscription.Opener);
        await host.RunAsync(stoppingToken).ConfigureAwait(false);
    }

    private async Task HandleAsync(IReadOnlyList<FeedEvent> events, long term, CancellationToken cancellationToken)
    {
        if (!subscription.Options.TryFind(events[0], out _)) return;
        var stream = EventBatch.StreamOf(events[0]);
        await subscribers.RequireAllAsync(stream, cancellationToken).ConfigureAwait(false);
        if (subscribers.Exist(stream)) await adapter.DeliverAsync(events[0], cancellationToken).ConfigureAwait(false);

        // A silo may have left before Orleans looked for the grains.
        await subscribers.RequireAllAsync(stream, cancellationToken).ConfigureAwait(false);
    }
}

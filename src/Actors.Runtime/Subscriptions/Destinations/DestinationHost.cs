using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Delivers the events of one configuration of a subscription, together with the other silos.</summary>
internal sealed class DestinationHost : IDeliveryTarget, IDisposable
{
    /// <summary>A delivery ends by its own time limit, which tells what did not answer.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    /// <summary>How long deliveries may still take when their lane stops or moves. Its other keys wait meanwhile.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping;
    private readonly SemaphoreSlim _concurrency;
    private readonly BackgroundBudget? _budget;
    private readonly SubscriptionConfiguration _configuration;
    private readonly WebhookDelivery? _webhook;
    private readonly GrainDelivery _grains;

    internal DestinationHost(SubscriptionDescription subscription, IServiceProvider services)
    {
        _configuration = subscription.Configuration!;
        var to = _configuration.To! with { KeySalt = _configuration.KeySalt };
        _concurrency = new SemaphoreSlim(to.ConcurrencyMax ?? SubscriptionRules.ConcurrencyMax);

        // Consumers set the pace of pulled events.
        _budget = to.IsPulled ? null : services.GetRequiredService<BackgroundBudget>();
        _grains = ActivatorUtilities.CreateInstance<GrainDelivery>(services, subscription.Name, _configuration);
        _webhook = to.Webhook is null ? null : ActivatorUtilities.CreateInstance<WebhookDelivery>(services, subscription.Name, to);
        _webhook?.Observe(subscription.Version);

        // Only a webhook can notice a repeated delivery. Commands go on, because running work may wait for them.
        var shutdown = _webhook is null ? null : services.GetRequiredService<HostShutdown>();
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(shutdown?.Begun ?? CancellationToken.None);

        var opened = new OpenSubscription(subscription.Events, From: null);
        var settings = new SubscriberSettings(subscription.Name, opened, to.Attempts, to.Timeout + Margin, to.Batch, Creates: false)
        {
            Configuration = _configuration,
            Grace = Grace,
            Shutdown = shutdown,
        };
        var host = new SubscriberHost(
            settings,
            this,
            services.GetRequiredService<ActorsClient>(),
            services.GetRequiredService<TimeProvider>(),
            services.GetRequiredService<ILogger<SubscriberHost>>());
        Completion = host.RunAsync(_stopping.Token);
    }

    /// <summary>Completes when everything that was begun has ended.</summary>
    internal Task Completion { get; }

    public void Dispose()
    {
        _stopping.Dispose();
        _concurrency.Dispose();
    }

    public async Task<IDisposable?> EnterAsync(CancellationToken cancellationToken)
    {
        // In this order, so that waiting for a slow destination takes nothing from the budget.
        await _concurrency.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var turn = _budget is null ? null : await _budget.EnterAsync(cancellationToken).ConfigureAwait(false);
            return new Permit(_concurrency, turn);
        }
        catch
        {
            _concurrency.Release();
            throw;
        }
    }

    public Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, long term, CancellationToken cancellationToken)
        => _webhook?.DeliverAsync(delivery, cancellationToken) ?? _grains.DeliverAsync(delivery, cancellationToken);

    internal void Stop() => _stopping.Cancel();

    /// <summary>Stops if the subscription was deleted, or no longer has the configuration of this host.</summary>
    internal void Observe(SubscriptionDescription? current)
    {
        // With the version of another destination, a late 410 of this one would pause the subscription.
        if (current is null || !_configuration.Serves(current.Configuration!)) Stop();
        else _webhook?.Observe(current.Version);
    }

    private sealed class Permit(SemaphoreSlim concurrency, IDisposable? turn) : IDisposable
    {
        public void Dispose()
        {
            turn?.Dispose();
            concurrency.Release();
        }
    }
}

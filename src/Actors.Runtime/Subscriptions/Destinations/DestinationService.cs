using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Runs all subscriptions that have a destination. Every silo does this, and they share the lanes. It stops before
/// the silo, because it saves the positions then.
/// </summary>
internal sealed class DestinationService(
    IServiceProvider services, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<DestinationService> logger)
    : PeriodicService("read the subscriptions that have a destination", time, logger), ISiloStoppingHandler
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, DestinationHost> _hosts = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WhenStartedAsync(lifetime, stoppingToken).ConfigureAwait(false);
        await RepeatAsync(UpdateAsync, Period, stoppingToken).ConfigureAwait(false);
        foreach (var host in _hosts.Values) host.Stop();
        await Task.WhenAll(_hosts.Values.Select(host => host.Completion)).ConfigureAwait(false);
    }

    /// <summary>Stops what has changed or was deleted, and starts what does not run. A changed subscription starts again when the old host has ended.</summary>
    private async Task UpdateAsync(CancellationToken stopping)
    {
        // The code that has started the host can have had a tenant.
        ActorsContext.Empty.Enter();
        var subscriptions = await ListAsync(stopping).ConfigureAwait(false);
        foreach (var (name, host) in _hosts)
        {
            host.Observe(subscriptions.GetValueOrDefault(name));
            if (!host.Completion.IsCompleted) continue;
            host.Dispose();
            _hosts.Remove(name);
        }

        foreach (var (name, subscription) in subscriptions.Where(one => !_hosts.ContainsKey(one.Key)))
        {
            _hosts[name] = new DestinationHost(subscription, services);
        }
    }

    private async Task<Dictionary<string, SubscriptionDescription>> ListAsync(CancellationToken cancellationToken)
    {
        var found = new Dictionary<string, SubscriptionDescription>();
        var request = new ListSubscriptions { Limit = 1000 };
        do
        {
            var page = await services.GetRequiredService<ActorsClient>().Subscriptions.ListAsync(request, cancellationToken).ConfigureAwait(false);
            foreach (var one in page.Items.Where(one => one.To is not null)) found.Add(one.Name, one);
            request = request with { Cursor = page.NextCursor };
        }
        while (request.Cursor is not null);
        return found;
    }
}

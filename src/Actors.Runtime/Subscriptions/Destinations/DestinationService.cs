using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Runs all subscriptions that have a destination. Every silo does this, and they share the lanes. It stops before
/// the silo, because it saves the positions then.
/// </summary>
internal sealed partial class DestinationService(
    IServiceProvider services, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<DestinationService> logger)
    : BackgroundService, ISiloStoppingHandler
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, DestinationHost> _hosts = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Only when everything has started. A process that cannot start should log nothing but the cause.
        using var begun = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, stoppingToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, begun.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                Update(await ListAsync(stoppingToken).ConfigureAwait(false));
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                LogNotListed(exception);
            }
            catch (OperationCanceledException)
            {
                break;
            }

            await Task.Delay(Period, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        foreach (var host in _hosts.Values) host.Stop();
        await Task.WhenAll(_hosts.Values.Select(host => host.Completion)).ConfigureAwait(false);
    }

    /// <summary>Stops what has changed or was deleted, and starts what does not run. A changed subscription starts again when the old host has ended.</summary>
    private void Update(Dictionary<string, SubscriptionDescription> subscriptions)
    {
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

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not read the subscriptions that have a destination. Retrying.")]
    private partial void LogNotListed(Exception exception);
}

using Actors.Calls;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Stores what the subscribers of a host select, before that host can cause an event. See "Steps before the first work" in
/// Hosting/README.md.
/// </summary>
internal sealed partial class SelectionRegistrar : IJoinStep
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly IServiceProvider _services;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _hostStarted;
    private List<SubscriberSettings> _pending;

    public SelectionRegistrar(
        IEnumerable<Selection> selections, IServiceProvider services, TimeProvider time, ILogger<SubscriberHost> logger)
    {
        (_services, _time, _logger) = (services, time, logger);
        _hostStarted = time.GetTimestamp();
        _pending = [.. selections.Select(selection => selection.Settings)];
    }

    internal static void Add(IServiceCollection services, SubscriberSettings settings)
    {
        settings.Registration.IsMissing = true;
        services.AddSingleton(new Selection(settings));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IJoinStep, SelectionRegistrar>());
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_pending.Count == 0) return;

        // The host's own client would wait for the start of which this is a part.
        var calls = ActivatorUtilities.CreateInstance<GrainCalls>(_services);
        var actors = new ActorsClient(calls, calls, _time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(WaitMax);
        var registering = _pending.Select(RegisterAsync).ToList();

        // A subscriber repeats its registration by itself, so the start waits only once.
        _pending = [];
        await Task.WhenAll(registering).ConfigureAwait(false);

        async Task RegisterAsync(SubscriberSettings settings)
        {
            var opener = new SubscriptionOpener(settings, actors, _time) { HostStarted = _hostStarted };
            try
            {
                await new SelectionClaim(settings, opener, actors, _time, _logger).AddEventsAsync(limit.Token).ConfigureAwait(false);
                settings.Registration.IsMissing = false;
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                // A silo must also start while one of its databases is down.
                LogNotRegistered(_logger, exception, settings.Name);
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}' could not be registered before this process began to work. Retrying.")]
    private static partial void LogNotRegistered(ILogger logger, Exception exception, string subscription);

    /// <summary>A subscriber that this process has added.</summary>
    internal sealed record Selection(SubscriberSettings Settings);
}

/// <summary>Tells a subscriber what has become of the registration at its host's start.</summary>
internal sealed class SelectionRegistration
{
    /// <summary>Whether the host works although its selection may not be stored.</summary>
    internal bool IsMissing
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }
}

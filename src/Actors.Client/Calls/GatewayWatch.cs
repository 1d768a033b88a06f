using System.Reflection;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Calls;

/// <summary>Lets an Orleans client learn within a second that a silo has left. README.md in this folder has the reasons.</summary>
internal sealed partial class GatewayWatch(
    IServiceProvider services, ListedGateways gateways, SiloLosses losses, ILogger<GatewayWatch> logger)
    : PeriodicService("read the list of gateways", TimeProvider.System, logger), ILifecycleParticipant<IClusterClientLifecycle>
{
    /// <summary>
    /// Orleans' own period. It is also how long a client avoids a silo that has announced its stop. If that ended before the silo leaves
    /// the list, the client would return to it, and lose the calls that are under way when it leaves.
    /// </summary>
    internal static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(12);

    internal static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>Makes the client read its list now. Orleans has no public way.</summary>
    internal static readonly MethodInfo? Refresh = typeof(IClusterClient).Assembly.GetType("Orleans.Messaging.GatewayManager")
        ?.GetMethod("ExpediteUpdateLiveGatewaysSnapshot", BindingFlags.Instance | BindingFlags.NonPublic, []);

    /// <summary>A silo that stops leaves the list before its end, and can still take a repeat with it.</summary>
    private static readonly TimeSpan EchoDelay = TimeSpan.FromMilliseconds(750);

    private HashSet<Uri> _known = [];
    private long? _lostAt;

    // Orleans reports the outage of the table.
    protected override LogLevel FailureLevel => LogLevel.Debug;

    /// <summary>Does nothing in a silo, which has no lifecycle of a client.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(SiloLosses))) return;
        services.AddSingleton<SiloLosses>();
        services.AddSingleton<IClusterConnectionStatusObserver>(provider => provider.GetRequiredService<SiloLosses>());
        services.AddSingleton<ILifecycleParticipant<IClusterClientLifecycle>, GatewayWatch>();
        services.ConfigureDefaults<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = RefreshPeriod);
        services.AddSingleton<ListedGateways>().AddSingleton<GatewayCheck>();
        services.AddOptions<ClientConnectionOptions>()
            .PostConfigure<GatewayCheck>((connections, check) => connections.ConfigureConnection(check.AddTo));
    }

    public void Participate(IClusterClientLifecycle lifecycle)
        => lifecycle.Subscribe<GatewayWatch>(ServiceLifecycleStage.Active, _ => StartAsync(CancellationToken.None), StopAsync);

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var configured = services.GetRequiredService<IOptions<GatewayOptions>>().Value.GatewayListRefreshPeriod;
        var period = configured == RefreshPeriod ? WatchPeriod : configured;
        var responseTimeout = services.GetRequiredService<IOptions<ClientMessagingOptions>>().Value.ResponseTimeout;
        LogValues(Logger, period.TotalSeconds, responseTimeout.TotalSeconds);
        return RepeatAsync(LookAsync, period, stoppingToken);
    }

    private async Task LookAsync(CancellationToken stopping)
    {
        if (_lostAt is { } lostAt && Time.GetElapsedTime(lostAt) >= EchoDelay)
        {
            _lostAt = null;
            losses.Announce();
        }

        var listed = await gateways.ReadAsync(stopping).ConfigureAwait(false);
        if (listed.SetEquals(_known)) return;

        var lost = _known.Except(listed).ToList();
        _known = listed;
        Refresh?.Invoke(services.GetRequiredService(Refresh.DeclaringType!), parameters: null);
        if (lost.Count == 0) return;

        LogLost(Logger, lost[0]);
        _lostAt = Time.GetTimestamp();
        losses.Announce();
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Failover: the list of gateways is read every {Period} s. The response timeout is {ResponseTimeout} s.")]
    private static partial void LogValues(ILogger logger, double period, double responseTimeout);

    [LoggerMessage(Level = LogLevel.Debug, Message = "The gateway {Gateway} has left the list.")]
    private static partial void LogLost(ILogger logger, Uri gateway);
}

using Actors.Clustering;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Orleans.Hosting;

/// <summary>Decides how fast a cluster notices a lost silo and moves its grains, wherever the application has not.</summary>
internal static class FailoverExtensions
{
    /// <summary>Orleans' default.</summary>
    internal const int MissedHeartbeats = 3;

    /// <summary>With our period, this outlasts the 30 s between the heartbeats of a silo without Actors.</summary>
    internal const int MissedHeartbeatsBesideOthers = 21;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(2);

    /// <summary>Longer than a frozen silo stays a member beside its grace.</summary>
    private static readonly TimeSpan VoteMax = TimeSpan.FromSeconds(6);

    /// <summary>Adds short probes, and the grace that keeps them from ending silos that are only slow.</summary>
    internal static void AddFastFailover(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(SlowSiloGrace))) return;
        services.AddActorsOptions<FailoverOptions, FailoverOptionsValidator>("Actors:Clustering").AddSingleton<SlowSiloGrace>();
        services.AddHostedService<FailoverLine>();

        // Short probes without the grace would be worse than slow ones.
        if (!CallersMembershipTable.TryAdd(services)) return;
        services.ConfigureDefaultsOfCluster<ClusterMembershipOptions>(ShortenProbes);
        services.AddSingleton<IPostConfigureOptions<ClusterMembershipOptions>>(provider
            => new PostConfigureOptions<ClusterMembershipOptions>(Options.DefaultName, KeepsDefaults(services, provider) ? null : Fit));

        // With a lease, the distributed directory blocks the grains of a dead silo for longer than a call may take.
        services.ConfigureDefaultsOfCluster<GrainDirectoryOptions>(directory => directory.RangeLeaseDuration = TimeSpan.Zero);

        // All attempts of a call wait for one request to the directory, which a closing connection can lose.
        services.InsertFirst(provider => new ConfigureOptions<SiloMessagingOptions>(
            KeepsDefaults(services, provider) ? null : messaging => messaging.SystemResponseTimeout = SystemResponseTimeoutOf(provider)));
    }

    /// <summary>Sets values that every setting of the application overrides, whether it comes earlier or later in its code.</summary>
    internal static void ConfigureDefaults<TOptions>(this IServiceCollection services, Action<TOptions> configure)
        where TOptions : class
        => services.InsertFirst(_ => new ConfigureOptions<TOptions>(configure));

    /// <summary>Whether one silo has the membership table in its memory. Such a cluster is for development.</summary>
    internal static bool IsLocalhost(IServiceProvider services)
        => services.ReadUnvalidated<DevelopmentClusterMembershipOptions>().PrimarySiloEndpoint is not null;

    /// <summary>Takes back the allowance for silos without Actors, but keeps a limit that the application has set.</summary>
    internal static void AllowFewMissedHeartbeats(ClusterMembershipOptions options)
    {
        if (options.NumMissedTableIAmAliveLimit == MissedHeartbeatsBesideOthers) options.NumMissedTableIAmAliveLimit = MissedHeartbeats;
    }

    private static void ConfigureDefaultsOfCluster<TOptions>(this IServiceCollection services, Action<TOptions> configure)
        where TOptions : class
        => services.InsertFirst(provider => new ConfigureOptions<TOptions>(KeepsDefaults(services, provider) ? null : configure));

    /// <summary>A test cluster's silos have no port, so they get no grace. Actors.Testing wraps its table, and guards them.</summary>
    private static bool KeepsDefaults(IServiceCollection services, IServiceProvider provider)
    {
        var table = services.LastOrDefault(service => service.ServiceType == typeof(IMembershipTable) && !service.IsKeyedService);
        return IsLocalhost(provider) || table?.ImplementationInstance?.GetType().Assembly.GetName().Name == "Orleans.TestingHost";
    }

    private static void InsertFirst<TOptions>(this IServiceCollection services, Func<IServiceProvider, IConfigureOptions<TOptions>> create)
        where TOptions : class
        => services.Insert(0, ServiceDescriptor.Singleton(create));

    /// <summary>It outlasts a freeze, because a registration that times out fails the calls of its grain. The vote redirects it.</summary>
    private static TimeSpan SystemResponseTimeoutOf(IServiceProvider services)
    {
        TimeSpan[] graces = [services.ReadUnvalidated<FailoverOptions>().SlowSiloTimeout, new FailoverOptions().SlowSiloTimeout];
        return graces.Max() + VoteMax;
    }

    private static void ShortenProbes(ClusterMembershipOptions options)
    {
        options.ProbeTimeout = ProbeTimeout;
        options.NumMissedProbesLimit = 2;
        options.TableRefreshTimeout = TimeSpan.FromSeconds(2);
        options.IAmAliveTablePublishTimeout = HeartbeatPeriod;
        options.NumMissedTableIAmAliveLimit = MissedHeartbeatsBesideOthers;
    }

    private static void Fit(ClusterMembershipOptions options)
    {
        FitProbeRange(options);
        if (options.IAmAliveTablePublishTimeout != HeartbeatPeriod) AllowFewMissedHeartbeats(options);
    }

    /// <summary>Orleans derives the range from the timeout until it is set. So an application's own timeout gets Orleans' range.</summary>
    private static void FitProbeRange(ClusterMembershipOptions options)
    {
        if (options.ProbeTimeout != ProbeTimeout) return;
        if (options.MinProbeTimeout > ProbeTimeout) options.ProbeTimeout = options.MinProbeTimeout;
        else if (HasDerivedMaximum(options)) options.MaxProbeTimeout = ProbeTimeout;
    }

    private static bool HasDerivedMaximum(ClusterMembershipOptions options)
    {
        var (timeout, maximum) = (options.ProbeTimeout, options.MaxProbeTimeout);
        options.ProbeTimeout *= 2;
        var follows = options.MaxProbeTimeout != maximum;
        options.ProbeTimeout = timeout;
        return follows;
    }
}

using Actors.Clustering;
using Actors.Hosting;
using Actors.Security;
using Actors.Telemetry;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Orleans.Hosting;

/// <summary>Makes a silo a member of its cluster.</summary>
internal static class SiloMembershipExtensions
{
    /// <summary>Sets the cluster's name, its membership table, the silo's endpoints and how fast a lost silo is noticed.</summary>
    internal static ISiloBuilder UseActorsMembership(this ISiloBuilder silo)
        => silo.UseMembership(silo.Services.GetClusteringOptions(), silo.Configuration);

    internal static ISiloBuilder UseMembership(this ISiloBuilder silo, ClusteringOptions clustering, IConfiguration configuration)
    {
        if (configuration.IsTraced()) TraceFilter.AddTo(silo.Services);
        var endpoints = new SiloEndpointOptions();
        Bind(configuration, endpoints);
        silo.Services.TryAddSingleton(TimeProvider.System);
        silo.Services.AddOptions<SiloEndpointOptions>().Configure(options => Bind(configuration, options)).ValidateOnStart();
        silo.Services.AddSingleton<IValidateOptions<SiloEndpointOptions>, SiloEndpointOptionsValidator>();
        silo.UseClusterTls(clustering.ClusterId);
        silo.Configure<ClusterOptions>(options =>
        {
            options.ClusterId = clustering.ClusterId;
            options.ServiceId = clustering.ServiceId;
        });
        switch (clustering.Provider)
        {
            case ClusteringProvider.Redis when clustering.Redis is { } redis:
                silo.UseRedisClustering(options => options.ConfigurationOptions = RedisAddress.ReadOrEmpty(redis));
                silo.Services.AddHostedService<RedisStartup>();
                break;
            case ClusteringProvider.Postgres:
                silo.Services.AddSingleton<PostgresMembership>();
                silo.UseAdoNetClustering(options => options.Configure<PostgresMembership>((bound, membership) =>
                {
                    bound.Invariant = PostgresMembership.Invariant;
                    bound.DataSource = membership.Source;
                }));
                silo.Services.AddHostedService<PostgresStartup>();
                break;
            default:
                // No other process connects to this silo, so any free ports will do. Several nodes can then run on one machine.
                var free = new PortReservation();
                silo.Services.AddHostedService(_ => free);
                silo.UseLocalhostClustering(endpoints.Port ?? free.SiloPort, endpoints.GatewayPort ?? free.GatewayPort);
                EmbeddedTableFilter.AddTo(silo.Services);
                break;
        }

        silo.Services.AddHostedService<EndpointStartup>();
        return clustering.Provider is ClusteringProvider.Redis or ClusteringProvider.Postgres ? silo.UseCluster(endpoints) : silo;
    }

    private static ISiloBuilder UseCluster(this ISiloBuilder silo, SiloEndpointOptions endpoints)
    {
        SecondMembershipCheck.Add(silo.Services);
        if (!BuildTool.IsRunning) silo.Services.AddHostedService<MembershipWatch>();
        silo.Configure<EndpointOptions>(options =>
        {
            options.SiloPort = endpoints.Port ?? 11111;
            options.GatewayPort = endpoints.GatewayPort ?? 30000;
            options.AdvertisedIPAddress = endpoints.Advertised(options.SiloPort).Address;
            options.SiloListeningEndpoint = endpoints.Listening(options.SiloPort);
            options.GatewayListeningEndpoint = endpoints.Listening(options.GatewayPort);
        });

        // All silos of this cluster have Actors.
        silo.Services.PostConfigure<ClusterMembershipOptions>(FailoverExtensions.AllowFewMissedHeartbeats);

        // This check compares the clocks of two machines. A silo whose clock is minutes ahead would declare every joining silo dead.
        silo.Configure<ClusterMembershipOptions>(options => options.EvictWhenMaxJoinAttemptTimeExceeded = false);
#pragma warning disable ORLEANSEXP003 // Safety does not depend on it. It keeps activations in place when another silo stops.
        return silo.AddDistributedGrainDirectory();
#pragma warning restore ORLEANSEXP003
    }

    private static void Bind(IConfiguration configuration, SiloEndpointOptions options)
    {
        var section = configuration.GetSection("Actors:Silo");
        options.Address = section["Address"] ?? options.Address;
        options.ListenAddress = section["ListenAddress"];
        options.Port = SiloEndpointOptions.ReadPort(section["Port"]);
        options.GatewayPort = SiloEndpointOptions.ReadPort(section["GatewayPort"]);
        options.AllowPlain = bool.TryParse(section["AllowPlain"], out var allowed) && allowed;
    }
}

using Actors.Clustering;
using Actors.Security;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Orleans.Hosting;

/// <summary>Joins an Orleans client to its cluster.</summary>
internal static class ClientMembershipExtensions
{
    /// <summary>
    /// How long a silo or client waits for a response where Actors sets up Orleans. Calls that wait return after at most 5 s.
    /// </summary>
    internal static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Sets the cluster's name, and where its silos are listed. A client that starts before its silos waits for them.
    /// </summary>
    internal static IClientBuilder UseActorsMembership(this IClientBuilder client) => client.UseMembership(client.Services.GetClusteringOptions());

    internal static IClientBuilder UseMembership(this IClientBuilder client, ClusteringOptions clustering)
    {
        if (client.Configuration.IsTraced()) TraceFilter.AddTo(client.Services);
        client.Services.TryAddSingleton(TimeProvider.System);
        client.Configure<ClusterOptions>(options =>
        {
            options.ClusterId = clustering.ClusterId;
            options.ServiceId = clustering.ServiceId;
        });

        client.Services.ConfigureDefaults<ClientMessagingOptions>(options => options.ResponseTimeout = ResponseTimeout);
        client.UseClusterTls(clustering.ClusterId);
        switch (clustering.Provider)
        {
            case ClusteringProvider.Redis when clustering.Redis is { } redis:
                client.UseRedisClustering(options => options.ConfigurationOptions = RedisAddress.ReadOrEmpty(redis));
                client.UseConnectionRetryFilter<SiloRetryFilter>();
                break;
            case ClusteringProvider.Postgres:
                client.Services.AddSingleton(services => new PostgresMembership(
                    services.GetRequiredService<IOptions<ClusteringOptions>>(), services, isClient: true));
                client.UseAdoNetClustering(options => options.Configure<PostgresMembership>((bound, membership) =>
                {
                    bound.Invariant = PostgresMembership.Invariant;
                    bound.DataSource = membership.Source;
                }));
                client.UseConnectionRetryFilter<SiloRetryFilter>();
                break;
            default:
                // The settings are invalid, and their validator stops the start with an error. Orleans only needs some provider until then.
                client.UseLocalhostClustering();
                break;
        }

        return client;
    }
}

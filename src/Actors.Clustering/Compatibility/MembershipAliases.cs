using System.ComponentModel;
using Actors.Clustering;
using Microsoft.Extensions.Configuration;

namespace Orleans.Hosting;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MembershipAliases
{
    [Obsolete("Use builder.AddActorsServer."), EditorBrowsable(EditorBrowsableState.Never)]
    public static ISiloBuilder UseActorsMembership(this ISiloBuilder silo, ClusteringOptions clustering, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(clustering);
        ArgumentNullException.ThrowIfNull(configuration);
        return silo.UseMembership(clustering, configuration);
    }

    [Obsolete("Use builder.AddActorsClient."), EditorBrowsable(EditorBrowsableState.Never)]
    public static IClientBuilder UseActorsMembership(this IClientBuilder client, ClusteringOptions clustering)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(clustering);
        return client.UseMembership(clustering);
    }
}

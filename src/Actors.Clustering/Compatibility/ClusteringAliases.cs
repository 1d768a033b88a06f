using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Clustering;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusteringAliases
{
    [Obsolete("Use builder.AddActorsServer or builder.AddActorsClient."), EditorBrowsable(EditorBrowsableState.Never)]
    public static ClusteringOptions AddClusteringOptions(
        this IServiceCollection services, IConfiguration configuration, params ClusteringProvider[] allowed)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return services.BindClusteringOptions(configuration, allowed).GetClusteringOptions();
    }
}

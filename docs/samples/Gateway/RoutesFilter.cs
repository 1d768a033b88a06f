using Yarp.ReverseProxy.Configuration;

namespace Gateway;

/// <summary>Refuses mistakes that YARP itself accepts. YARP then logs the exception, and keeps its last good routes.</summary>
internal sealed class RoutesFilter : IProxyConfigFilter
{
    // A release is a part of its counters' ids.
    private const int ReleaseLengthMax = 50;

    public ValueTask<RouteConfig> ConfigureRouteAsync(RouteConfig route, ClusterConfig? cluster, CancellationToken cancel)
    {
        Require(cluster?.Destinations?.Count > 0, "Set ClusterId to a cluster that has destinations.");
        return ValueTask.FromResult(route);
    }

    public ValueTask<ClusterConfig> ConfigureClusterAsync(ClusterConfig cluster, CancellationToken cancel)
    {
        foreach (var destination in cluster.Destinations?.Values ?? [])
        {
            Uri.TryCreate(destination.Address, UriKind.Absolute, out var address);
            Require(address?.Scheme is "http" or "https", "Give each destination an Address that begins with http:// or https://.");

            var release = destination.Metadata?.GetValueOrDefault("Release") ?? "";
            Require(release.Length <= ReleaseLengthMax, $"Use a Release of at most {ReleaseLengthMax} characters.");
        }

        return ValueTask.FromResult(cluster);
    }

    private static void Require(bool holds, string advice)
    {
        if (!holds) throw new ArgumentException(advice);
    }
}

using System.Globalization;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Configuration.ClusterValidators;
using Yarp.ReverseProxy.LoadBalancing;
using Yarp.ReverseProxy.Model;

namespace Gateway;

/// <summary>Picks a destination at random, in proportion to the <c>Weight</c> in its metadata.</summary>
internal sealed class WeightedPolicy : ILoadBalancingPolicy, IClusterValidator
{
    public string Name => "Weighted";

    public DestinationState? PickDestination(
        HttpContext context, ClusterState cluster, IReadOnlyList<DestinationState> availableDestinations)
    {
        var point = Random.Shared.Next(availableDestinations.Sum(destination => WeightOf(destination.Model.Config) ?? 0));
        foreach (var destination in availableDestinations)
        {
            point -= WeightOf(destination.Model.Config) ?? 0;
            if (point < 0) return destination;
        }

        // The weights changed during this call.
        return availableDestinations.MaxBy(destination => WeightOf(destination.Model.Config));
    }

    /// <summary>YARP keeps its last good routes if this finds an error.</summary>
    public ValueTask ValidateAsync(ClusterConfig cluster, IList<Exception> errors)
    {
        if (!Name.Equals(cluster.LoadBalancingPolicy, StringComparison.OrdinalIgnoreCase)) return ValueTask.CompletedTask;
        var weights = cluster.Destinations?.Values.Select(WeightOf).ToList() ?? [];
        if (weights.Contains(null) || weights.Sum() == 0)
        {
            errors.Add(new ArgumentException(
                $"Give each destination of the cluster '{cluster.ClusterId}' a Weight from 0 to 65535, and one of them more than 0."));
        }

        return ValueTask.CompletedTask;
    }

    internal static int? WeightOf(DestinationConfig destination)
        => ushort.TryParse(destination.Metadata?.GetValueOrDefault("Weight"), CultureInfo.InvariantCulture, out var weight) ? weight : null;
}

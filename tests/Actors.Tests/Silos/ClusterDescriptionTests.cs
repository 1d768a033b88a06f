using Actors.Cluster;
using Actors.Tests.Support;

namespace Actors.Tests.Silos;

/// <summary>What a silo knows about the others.</summary>
public sealed class ClusterDescriptionTests
{
    [Fact]
    [SecondTier]
    public async Task Every_silo_knows_the_host_and_the_start_of_all_silos()
    {
        await using var cluster = await SiloCluster.StartAsync(2);
        foreach (var silo in cluster.Silos)
        {
            var grain = cluster.GrainsOf(silo).GetGrain<IClusterGrain>("0");
            await Eventually.ReadAsync(
                () => grain.DescribeAsync(Cancel),
                described => described.Silos.Count(silo => silo.Host == Environment.MachineName && silo.StartedAt is not null) >= 2);
        }
    }
}

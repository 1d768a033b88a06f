using Actors.Jobs;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>The rate of a class is that of the cluster, whichever silo is asked.</summary>
[SecondTier]
public sealed class ClusterRateTests
{
    private const int Count = 40;

    [Fact]
    public async Task The_rate_of_a_class_has_the_jobs_of_all_silos()
    {
        await using var cluster = await SiloCluster.StartAsync(2, (_, actors) => actors.AddJob<Pinger>());
        for (var i = 0; i < Count; i++) await cluster.Client.Jobs.EnqueueAsync(new Ping(), cancellationToken: Cancel);

        await Eventually.HoldsAsync(
            async () => Assert.Single(await cluster.Client.JobStatistics.ListAsync(Cancel)).SucceededPerMinute.Sum() == Count,
            "both silos have reported");

        Assert.All(cluster.Silos, silo => Assert.NotEmpty(cluster.ServicesOf(silo).GetRequiredService<JobRates>().Report().Minutes));
    }

    internal sealed record Ping;

    internal sealed class Pinger : IJob<Ping>
    {
        public Task RunAsync(Ping input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

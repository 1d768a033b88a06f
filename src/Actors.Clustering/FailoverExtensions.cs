using Actors.Clustering;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Orleans.Hosting;

/// <summary>Decides how fast a cluster notices a lost silo and moves its grains.</summary>
internal static class FailoverExtensions
{
    internal static ISiloBuilder UseFastFailover(this ISiloBuilder silo)
    {
        silo.Services.AddActorsOptions<FailoverOptions, FailoverOptionsValidator>("Actors:Clustering").AddSingleton<SlowSiloGrace>();

        // With Orleans' defaults, a failover takes 12 s after a kill and over a minute after the loss of a machine, mainly because of
        // MaxProbeTimeout. SlowSiloGrace keeps these short probes from ending silos that are only overloaded.
        silo.Configure<ClusterMembershipOptions>(options =>
        {
            options.ProbeTimeout = TimeSpan.FromSeconds(1);
            options.MinProbeTimeout = TimeSpan.FromMilliseconds(500);
            options.MaxProbeTimeout = TimeSpan.FromSeconds(1);
            options.NumMissedProbesLimit = 2;
            options.TableRefreshTimeout = TimeSpan.FromSeconds(2);
            options.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(2);

            // This check compares the clocks of two machines. A silo whose clock is minutes ahead would declare every joining silo dead.
            options.EvictWhenMaxJoinAttemptTimeExceeded = false;
        });
#pragma warning disable ORLEANSEXP003 // Safety does not depend on it. It keeps activations in place when another silo stops.
        silo.AddDistributedGrainDirectory();
#pragma warning restore ORLEANSEXP003

        // With a lease, the directory blocks the grains of a dead silo until the lease has expired: half a minute in a test. This is not
        // needed here, because the store refuses the writes of a silo that is wrongly declared dead.
        return silo.Configure<GrainDirectoryOptions>(options => options.RangeLeaseDuration = TimeSpan.Zero);
    }
}

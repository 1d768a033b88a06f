using Actors.Faults.SlowProbes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

[assembly: HostingStartup(typeof(SlowProbesStartup))]

namespace Actors.Faults.SlowProbes;

/// <summary>
/// Gives a silo's peers longer to answer its probes. When a whole cluster shares two cores, a starting silo can miss the usual second
/// and be declared dead.
/// </summary>
internal sealed class SlowProbesStartup : IHostingStartup
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    public void Configure(IWebHostBuilder builder)
        => builder.ConfigureServices(services => services.PostConfigure<ClusterMembershipOptions>(options =>
        {
            options.ProbeTimeout = ProbeTimeout;
            options.MinProbeTimeout = ProbeTimeout;
            options.MaxProbeTimeout = ProbeTimeout;
            Console.WriteLine($"Probes time out after {ProbeTimeout}.");
        }));
}

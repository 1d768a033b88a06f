using Actors.Hosting;
using Actors.Leaders.Partitions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Leaders;

/// <summary>Adds roles to a silo.</summary>
internal static class LeaderServices
{
    internal const string Section = "Actors:Leaders";
    internal const string PartitionsSection = "Actors:Leaders:Partitions";

    /// <summary>The status of roles that have a leader, in the store.</summary>
    internal const string Held = "held";

    /// <summary>The status of roles without a leader.</summary>
    internal const string Free = "free";

    internal static void AddLeaders(this IServiceCollection services)
    {
        services.AddActorsOptions<LeaderOptions, LeaderOptionsValidator>(Section);
        services.AddActorsOptions<PartitionOptions, PartitionOptionsValidator>(PartitionsSection);
    }
}

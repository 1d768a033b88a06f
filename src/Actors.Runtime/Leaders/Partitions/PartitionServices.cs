using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Leaders.Partitions;

/// <summary>Adds partition groups to a silo.</summary>
internal static class PartitionServices
{
    internal const string Section = "Actors:Leaders:Partitions";

    /// <summary>The status of groups without members, in the store.</summary>
    internal const string Idle = "idle";

    internal static void AddPartitions(this IServiceCollection services)
    {
        services.AddActorsOptions<PartitionOptions, PartitionOptionsValidator>(Section);
    }
}

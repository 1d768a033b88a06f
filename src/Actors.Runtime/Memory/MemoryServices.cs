using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Memory;

internal static class MemoryServices
{
    // An entry takes about 300 bytes, so the cache takes at most 4 % of the heap.
    private const long HeapPerDirectoryEntry = 8 * 1024;

    /// <summary>The most entries of Orleans' directory cache. The suites of Actors itself lower it.</summary>
    internal static long DirectoryEntriesMax { get; set; } = ManagedHeap.LimitOfProcess / HeapPerDirectoryEntry;

    /// <summary>Adds the services that keep a silo within its memory.</summary>
    internal static void AddMemoryGuard(this IServiceCollection services)
    {
        MemoryGuard.AddTo(services);
        services.TryAddSingleton<SheddingSettings>();
        services.TryAddSingleton<IActivationCache, ActivationCache>();
        services.TryAddSingleton<RecordLoadGate>();
        services.AddHostedService<MemoryWatch>();

        // First, so that the host's own setting wins wherever it is made.
        var directory = new ConfigureOptions<GrainDirectoryOptions>(
            options => options.CacheSize = (int)Math.Min(options.CacheSize, DirectoryEntriesMax));
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<GrainDirectoryOptions>>(directory));
    }
}

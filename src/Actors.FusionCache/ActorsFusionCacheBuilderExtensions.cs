using Actors;
using Actors.Caching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ZiggyCreatures.Caching.Fusion;

/// <summary>Connects FusionCache to Actors.</summary>
public static class ActorsFusionCacheBuilderExtensions
{
    /// <summary>
    /// Uses locks of Actors as the cache's distributed locker: of all processes that miss a key, one runs the factory. The others get its
    /// value from the distributed cache, so the cache needs one.
    /// </summary>
    /// <param name="builder">The cache.</param>
    /// <param name="maxHold">
    /// How long a process keeps a lock at most. After that, another one runs the factory too. 1 s to 24 h. Default: 1 min.
    /// </param>
    /// <example>
    /// <code>
    /// builder.AddActorsClient();
    /// builder.Services.AddFusionCache()
    ///     .WithSystemTextJsonSerializer()
    ///     .WithRegisteredDistributedCache()
    ///     .WithActorsDistributedLocker();
    /// </code>
    /// </example>
    public static IFusionCacheBuilder WithActorsDistributedLocker(this IFusionCacheBuilder builder, TimeSpan? maxHold = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var limit = maxHold ?? TimeSpan.FromMinutes(1);
        if (limit < TimeSpan.FromSeconds(1) || limit > TimeSpan.FromHours(24))
        {
            throw new ArgumentOutOfRangeException(nameof(maxHold), maxHold, "Use 1 s to 24 h: more than your slowest factory takes.");
        }

        builder.Services.AddLogging().AddActorsClient();
        builder.PostSetupAction += (services, cache) =>
        {
            var locks = services.GetRequiredService<ActorsClient>().Locks;
            var logger = services.GetRequiredService<ILogger<ActorsDistributedLocker>>();
            var locker = new ActorsDistributedLocker(cache, locks, limit, services.GetRequiredService<TimeProvider>(), logger);
            cache.SetupDistributedLocker(locker);
            cache.Events.Set += (_, entry) => locker.ReleaseSoon(entry.Key);
        };
        return builder;
    }
}

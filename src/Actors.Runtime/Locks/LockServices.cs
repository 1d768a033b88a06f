using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Locks;

internal static class LockServices
{
    internal static void AddLocks(this IServiceCollection services)
    {
        services.AddActorsOptions<LockOptions, LockOptionsValidator>("Actors:Locks");
        services.AddSingleton<LocalLocks>();
        services.AddHostedService<RestoredClaimsService>();
        services.AddGrainService<LockQueueService>();
    }
}

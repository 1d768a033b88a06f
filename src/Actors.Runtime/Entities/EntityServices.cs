using Actors.Commands;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Entities.Queries;
using Actors.Feed;
using Actors.Hosting;
using Actors.Security;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Entities;

internal static class EntityServices
{
    /// <summary>Adds the services of entity grains and the built-in entity types.</summary>
    internal static void AddEntities(this IServiceCollection services)
    {
        services.AddActorsOptions<EntityOptions, EntityOptionsValidator>("Actors:Entities");
        services.AddSingleton<IWarmedFeature, EntityWarmUp>();
        services.AddHostedService<StateFormCheck>();
        services.TryAddSingleton<IndexCatalog>();
        services.AddHostedService<IndexService>();
        services.TryAddSingleton<EventNames>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, EventNamesStartup>();
        services.TryAddSingleton<EntityRegistry>();
        services.TryAddSingleton<ICommandTargets>(provider => provider.GetRequiredService<EntityRegistry>());
        services.TryAddSingleton<IRenamedEvents>(provider => provider.GetRequiredService<EntityRegistry>());
        services.AddSingleton(new EntityRegistration(typeof(AccessToken)));
        services.AddSingleton(new EntityRegistration(typeof(Counter)));
        services.AddSingleton(new EntityRegistration(typeof(Document)));
        services.AddSingleton(new EntityRegistration(typeof(ServiceKeys)));
        services.AddSingleton(new EntityRegistration(typeof(UsedToken)));
    }
}

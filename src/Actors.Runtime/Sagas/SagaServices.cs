using Actors.Attempts;
using Actors.Erasure;
using Actors.Feed;
using Actors.Hosting;
using Actors.Records;
using Actors.Sagas.Checks;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

internal static class SagaServices
{
    internal static IServiceCollection AddSagas(this IServiceCollection services)
    {
        services.AddActorsOptions<SagaOptions, SagaOptionsValidator>("Actors:Sagas");
        services.TryAddSingleton(RegistryFactory(services));
        services.TryAddSingleton(CreateRecordType);
        services.TryAddSingleton<SagaCatalog>();
        services.TryAddSingleton<SagaLimits>();
        services.TryAddSingleton(provider => provider.GetRequiredService<SagaLimits>().Suspects);
        services.TryAddSingleton<SagaParticipants>();
        services.TryAddSingleton<SagaTransport>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, GrainDeadlocks.CallFilter>());
        services.AddSingleton<IWarmedFeature, SagaWarmUp>();
        services.TryAddSingleton<SagaBuilds>();
        services.AddGrainService<SagaBuildService>();
        services.AddGrainService<RunningMethodService>().TryAddSingleton<MethodsInProgress>();
        services.AddHostedService<StrandedSagaMonitor>();
        return services;
    }

    private static RecordType<SagaState> CreateRecordType(IServiceProvider provider)
    {
        var eventNames = provider.GetRequiredService<EventNames>();
        return provider.GetRequiredService<SagaRegistry>().RecordType with { DeclareEvent = eventNames.DeclareAsync };
    }

    private static Func<IServiceProvider, SagaRegistry> RegistryFactory(IServiceCollection services)
    {
        // The provider does not find a cycle that leads through a factory. It would never return.
        var isCreating = new AsyncLocal<bool>();
        return provider =>
        {
            if (isCreating.Value)
            {
                throw new InvalidOperationException(
                    "Its constructor needs a service that needs the saga definitions, such as the options of sagas. Remove the parameter.");
            }

            isCreating.Value = true;
            try
            {
                var classes = provider.GetServices<SagaDefinitionType>();
                var logger = provider.GetService<ILogger<SagaRegistry>>();
                var activator = new SagaActivator(provider, services);
                var shortensOutages = provider.GetService<ShortOutages>() is not null;
                return new SagaRegistry(classes, activator, new MissingTargets(provider), logger, shortensOutages);
            }
            finally
            {
                isCreating.Value = false;
            }
        };
    }
}

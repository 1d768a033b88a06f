using Actors.Hosting;
using Actors.Records;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Sagas;

internal static class SagaServices
{
    internal static IServiceCollection AddSagas(this IServiceCollection services)
    {
        services.AddActorsOptions<SagaOptions, SagaOptionsValidator>("Actors:Sagas");
        services.TryAddSingleton<SagaRegistry>();
        services.TryAddSingleton<SagaCatalog>();
        services.TryAddSingleton<SagaLimits>();
        services.TryAddSingleton<SagaParticipants>();
        services.TryAddSingleton<SagaTransport>();
        services.AddHostedService<SagaStatusMonitor>();
        services.TryAddSingleton(new RecordType<SagaState>(SagaDescriptions.Facets));
        return services;
    }
}

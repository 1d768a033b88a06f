using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>Takes the place of the hosted service of Orleans, and leaves its start and its stop to <see cref="OrleansLifetime"/>.</summary>
internal sealed class OrleansPlace : IHostedService
{
    private readonly OrleansLifetime _lifetime;

    private OrleansPlace(OrleansLifetime lifetime, IHostedService orleans)
    {
        _lifetime = lifetime;
        lifetime.Orleans = orleans;
    }

    public Task StartAsync(CancellationToken cancellationToken) => _lifetime.StartInPlaceAsync(cancellationToken);

    // FirstHostedService stops Orleans, after all other hosted services.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Does nothing if the process has neither a silo nor an Orleans client yet, or if the place is taken already.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(OrleansLifetime))) return;
        if (services.FirstOrDefault(IsOrleans) is not { } orleans) return;

        ProcessEnd.EnsureAfterCrash();
        services.AddSingleton(provider => new OrleansLifetime(provider));
        services[services.IndexOf(orleans)] = ServiceDescriptor.Singleton<IHostedService, OrleansPlace>(Create);
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService, FirstHostedService>());

        OrleansPlace Create(IServiceProvider provider)
        {
            var service = orleans.ImplementationFactory?.Invoke(provider)
                ?? ActivatorUtilities.CreateInstance(provider, orleans.ImplementationType!);
            return new OrleansPlace(provider.GetRequiredService<OrleansLifetime>(), (IHostedService)service);
        }
    }

    // Both types are internal to Orleans. Its client is registered through a factory, and is the only hosted service of that assembly.
    private static bool IsOrleans(ServiceDescriptor service)
    {
        if (service.ServiceType != typeof(IHostedService) || service.IsKeyedService) return false;
        return service.ImplementationType?.FullName == "Orleans.Hosting.SiloHostedService"
            || service.ImplementationFactory?.Method.Module.Assembly == typeof(IClusterClient).Assembly;
    }
}

using Actors;
using Actors.Calls;
using Actors.Cluster;
using Actors.Hosting;
using Actors.Jobs;
using Actors.RateLimits;
using Actors.Sessions;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the client to a service collection.</summary>
public static class ActorsClientServiceCollectionExtensions
{
    /// <summary>
    /// Adds <see cref="ActorsClient"/>, which uses the Orleans client of the process, or its silo if it has one.
    /// <see cref="ActorsClientOptions"/> are read from the section <c>Actors:Client</c>.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.UseOrleansClient(client => client.UseLocalhostClustering());
    /// builder.Services.AddActorsClient();
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsClient(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddSingleton(TimeProvider.System);
        services.AddActorsOptions<ActorsClientOptions, ActorsClientOptionsValidator>("Actors:Client");
        OrleansPlace.AddTo(services);
        services.TryAddSingleton(CreateCalls);
        services.TryAddSingleton<ActorsClient>();
        services.TryAddSingleton<IJobs, ClientJobs>();
        services.TryAddSingleton<BackgroundBudget>();
        services.TryAddSingleton<HostShutdown>();
        services.AddHostedService(provider => provider.GetRequiredService<HostShutdown>());
        services.AddHostedService<SessionCloser>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ISiloStoppingHandler, SessionCloser>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<IClusterClientLifecycle>, SessionCloser>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, BlockingRequest.CallFilter>());
        GlobalLimiterSetup.Register(services);
        GatewayWatch.AddTo(services);
        RepeatFilter.AddTo(services);

        // A tracer provider that was built outside the host could not add the filter itself.
        if (Traces.IsListened) TraceFilter.AddTo(services);
        return services;
    }

    private static GrainCalls CreateCalls(IServiceProvider provider)
    {
        var services = provider.GetRequiredService<IServiceProviderIsService>();
        if (!services.IsService(typeof(IGrainFactory)))
        {
            throw new ActorsSetupException(
                "ActorsClient needs a silo or an Orleans client in this process. Call builder.AddActorsServer() or builder.AddActorsClient(), "
                + "or configure Orleans yourself with builder.UseOrleans or builder.UseOrleansClient.");
        }

        // A silo has the grains of every assembly that the process references, but only AddActors adds the services that ours need.
        if (services.IsService(typeof(ILocalSiloDetails)) && !services.IsService(typeof(ActorsBuilder))
            && provider.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Classes.Any(typeof(IClusterGrain).IsAssignableFrom))
        {
            throw new ActorsSetupException("The silo does not have Actors. Add it: builder.UseOrleans(silo => silo.AddActors(actors => actors.UsePostgres(connectionString))).");
        }

        var calls = ActivatorUtilities.CreateInstance<GrainCalls>(provider);
        calls.RealTime = provider.GetKeyedService<TimeProvider>(Clocks.Real) ?? calls.RealTime;
        calls.Stopping = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None;
        calls.Shutdown = provider.GetRequiredService<HostShutdown>();
        var lifetime = provider.GetService<OrleansLifetime>();
        calls.Lifetime = () => lifetime;
        if (!services.IsService(typeof(ILocalSiloDetails))) calls.Losses = provider.GetRequiredService<SiloLosses>();
        calls.Logger = provider.GetService<ILogger<ActorsClient>>() ?? calls.Logger;
        return calls;
    }
}

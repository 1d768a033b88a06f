using Actors;
using Actors.Clustering;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds a complete Actors server to a web application.</summary>
public static class ActorsServerWebApplicationBuilderExtensions
{
    /// <summary>
    /// Adds a silo, its storage, its cluster, <see cref="ActorsClient"/> and the services of the HTTP API. Without settings, this is a single node
    /// that keeps its state in the folder <c>data</c>. An application without addresses of its own listens on http://127.0.0.1:7400. All settings
    /// are in the section <c>Actors</c>, and are checked when the application starts. Outside Development, the start demands a token
    /// for the API, a lasting store, and a key if there are secrets.
    /// </summary>
    /// <remarks>
    /// In an existing application, replace the last line of the example with <c>app.MapActors()</c>, or with <c>app.MapActorsApi()</c> to map nothing
    /// but the API. For Orleans' own options, and for other parts of Orleans, call <c>builder.UseOrleans</c> as well.
    /// </remarks>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.AddActorsServer(actors => actors.AddEntity&lt;Account&gt;().AddSaga&lt;Transfer&gt;());
    /// return await builder.RunActorsAsync();
    /// </code>
    /// </example>
    /// <param name="builder">The web application.</param>
    /// <param name="configure">
    /// Adds entity types and saga definitions. Can also choose the store (<c>UsePostgres</c>, <c>UseSqlite</c>, <c>UseMemory</c>) and the
    /// membership (<c>UseRedisClustering</c>, <c>UsePostgresClustering</c>), which otherwise come from the settings.
    /// </param>
    public static WebApplicationBuilder AddActorsServer(this WebApplicationBuilder builder, Action<ActorsBuilder>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var (services, configuration) = (builder.Services, builder.Configuration);
        if (services.Any(service => service.ServiceType == typeof(IClusterClient)) && !services.Any(service => service.ServiceType == typeof(ILocalSiloDetails)))
        {
            throw new ActorsSetupException(
                "This process has an Orleans client, so it cannot have a silo too. Remove builder.AddActorsClient() or builder.UseOrleansClient(): "
                + "AddActorsServer adds ActorsClient and IClusterClient.");
        }

        builder.AddSettingsFiles();
        builder.UseActorsUrls();
        builder.AddActorsHttp();
        ForgottenFileCheck.Add(services, configuration);
        services.AddOrleansLogLevels().BindClusteringOptions(configuration, ClusteringProvider.Embedded, ClusteringProvider.Redis, ClusteringProvider.Postgres);
        builder.UseOrleans(silo =>
        {
            silo.AddActors(configure);
            if (!services.Any(service => service.ServiceType == typeof(IRecordDatabase))) services.AddStorage(configuration);
            services.ConfigureDefaults<SiloMessagingOptions>(
                options => options.ResponseTimeout = ClientMembershipExtensions.ResponseTimeout);
            silo.UseActorsMembership();
            services.AddHostedService<RedisWitness>().AddHostedService<SingleNodeLine>();
        });
        return builder;
    }
}

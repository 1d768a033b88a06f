using Actors;
using Actors.Clustering;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.Extensions.Hosting;

/// <summary>Connects an application to an Actors cluster.</summary>
public static class ActorsClientHostApplicationBuilderExtensions
{
    /// <summary>
    /// Adds <see cref="ActorsClient"/>, and an Orleans client that joins the cluster and notices within seconds that a silo is lost. It reads
    /// the same settings as a silo: <c>Actors:Clustering:Provider</c>, <c>Actors:ClusterId</c> and the connection strings. The application
    /// starts when a silo has responded.
    /// </summary>
    /// <remarks>
    /// If the process has a silo or an Orleans client of its own, use <c>builder.Services.AddActorsClient()</c> instead.
    /// </remarks>
    /// <param name="builder">A web application, or another host.</param>
    /// <param name="configure">Chooses how to find the cluster in code: <c>UseRedisClustering</c> or <c>UsePostgresClustering</c>.</param>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.AddActorsClient();
    ///
    /// var app = builder.Build();
    /// app.MapPost("/reports", async (ActorsClient actors) =>
    /// {
    ///     await using var report = await actors.Locks.AcquireAsync("report");
    ///     return await WriteReportAsync(report.FencingToken, report.Lost);
    /// });
    /// </code>
    /// </example>
    public static TBuilder AddActorsClient<TBuilder>(this TBuilder builder, Action<ActorsBuilder>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.Any(service => service.ServiceType == typeof(IClusterClient)))
        {
            throw new ActorsSetupException(
                "This process already has a silo or an Orleans client. Remove builder.AddActorsClient() if you call AddActorsServer. "
                + "Otherwise replace it with builder.Services.AddActorsClient(), which uses what the process has.");
        }

        builder.AddSettingsFiles();
        builder.Services.AddActorsClient().AddOrleansLogLevels().BindClusteringOptions(builder.Configuration, ClusteringProvider.Redis, ClusteringProvider.Postgres);
        configure?.Invoke(new ActorsBuilder(builder.Services));
        builder.UseOrleansClient(client => client.UseActorsMembership());
        OrleansPlace.AddTo(builder.Services);
        return builder;
    }
}

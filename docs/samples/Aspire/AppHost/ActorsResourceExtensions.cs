namespace Aspire.Hosting;

/// <summary>Adds Actors to an AppHost. Copy this file into your own.</summary>
internal static class ActorsResourceExtensions
{
    private const string ClusterId = "actors";
    private const string Gateway = "gateway";

    /// <summary>Runs a project that calls <c>AddActorsServer</c> as a single node, with its state in SQLite.</summary>
    /// <remarks>On your machine, the node needs no token. <c>aspire publish</c> and <c>aspire deploy</c> are untested.</remarks>
    /// <param name="builder">The AppHost.</param>
    /// <param name="name">The name of the resource.</param>
    /// <param name="data">The folder of the state, relative to the AppHost.</param>
    internal static IResourceBuilder<ProjectResource> AddActorsServer<TProject>(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, string data)
        where TProject : IProjectMetadata, new()
        => builder.AddProject<TProject>(name, launchProfileName: null)
            .WithEnvironment("DOTNET_ENVIRONMENT", builder.ExecutionContext.IsRunMode ? "Development" : "Production")
            .WithEnvironment("Actors__Data", Path.GetFullPath(data, builder.AppHostDirectory))
            .WithEnvironment("Actors__ClusterId", ClusterId)
            .WithEnvironment("Actors__ServiceId", ClusterId)
            .WithHttpEndpoint()
            .WithHttpHealthCheck("/readyz")
            .WithUrlForEndpoint("http", link => (link.Url, link.DisplayText) = ("/console", "Console"))

            // Orleans knows a silo by the port on which it listens, so no proxy may stand before it.
            .WithEndpoint(name: Gateway, scheme: "tcp", env: "Actors__Silo__GatewayPort", isProxied: false)
            .WithUrlForEndpoint(Gateway, link => link.DisplayLocation = UrlDisplayLocation.DetailsOnly);

    /// <summary>
    /// Starts a resource when the server is ready. It gets the address of the HTTP API, and the settings of <c>UseOrleansClient</c>.
    /// </summary>
    internal static IResourceBuilder<T> WithActorsReference<T>(this IResourceBuilder<T> resource, IResourceBuilder<ProjectResource> server)
        where T : IResourceWithEnvironment, IResourceWithWaitSupport
    {
        var port = server.GetEndpoint(Gateway).Property(EndpointProperty.Port);
        return resource
            .WithReference(server.GetEndpoint("http"))
            .WithEnvironment("Orleans__ClusterId", ClusterId)
            .WithEnvironment("Orleans__ServiceId", ClusterId)
            .WithEnvironment("Orleans__Clustering__ProviderType", "Static")
            .WithEnvironment("Orleans__Clustering__Gateways__0", ReferenceExpression.Create($"127.0.0.1:{port}"))
            .WithEnvironment("Orleans__EnableDistributedTracing", "true")
            .WaitFor(server);
    }
}

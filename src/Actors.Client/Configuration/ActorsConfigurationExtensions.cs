using Actors;
using Actors.Configuration;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.Extensions.Hosting;

/// <summary>Reads an application's settings from a document.</summary>
public static class ActorsConfigurationExtensions
{
    /// <summary>
    /// Adds a document to the configuration, as <c>AddJsonFile</c> adds a file, and follows its changes. The settings arrive while the
    /// host starts: before the web server, and before hosted services that are added later. While the document cannot be read or is
    /// invalid, the last good settings stay.
    /// </summary>
    /// <remarks>
    /// Call it after <c>AddActorsClient</c> or <c>AddActorsServer</c>. Objects merge with those of earlier sources. Any other value, also
    /// a list, replaces all that they have at its key.
    /// </remarks>
    /// <param name="builder">A web application, or another host.</param>
    /// <param name="document">The id of an entity of the type <c>document</c>. Its value is a JSON object.</param>
    /// <param name="optional">
    /// Whether the application starts even if the document is missing, invalid or cannot be read. An Orleans client still waits until it
    /// has connected to its cluster.
    /// </param>
    /// <param name="section">The section under which the settings appear. The document then cannot set anything else.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsClient();
    /// builder.AddActorsConfiguration("settings");
    /// builder.Services.Configure&lt;ShopOptions&gt;(builder.Configuration.GetSection("Shop"));
    /// </code>
    /// </example>
    public static TBuilder AddActorsConfiguration<TBuilder>(
        this TBuilder builder, string document, bool optional = false, string? section = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(document);
        if (Names.Validate("document id", document) is { } refusal) throw new ArgumentException(refusal.Detail, nameof(document));
        if (section is not null && (section.Split(':').Any(string.IsNullOrWhiteSpace) || HostSettings.Find(section) is not null))
        {
            throw new ArgumentException(
                $"The section '{section}' is empty or configures the host. Use a section of your own, such as 'Shop'.", nameof(section));
        }

        // Hosted services start in the order of their registration, and the document can be read only after Orleans has started.
        if (!builder.Services.Any(service => service.ServiceType == typeof(IClusterClient)))
        {
            throw new ActorsSetupException(
                "AddActorsConfiguration needs a silo or an Orleans client. Call it after AddActorsClient, AddActorsServer, "
                + "UseOrleans or UseOrleansClient.");
        }

        var provider = new DocumentConfigurationProvider(builder.Configuration.Build(), document, optional, section);
        builder.Configuration.Add(provider);
        builder.Services.AddActorsClient();
        if (BuildTool.IsRunning) return builder;
        builder.Services.AddSingleton<IHostedService>(services => ActivatorUtilities.CreateInstance<DocumentFollower>(services, provider));
        return builder;
    }
}

using Actors.Hosting;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds the services of the HTTP API to a web application.</summary>
public static class ActorsHttpWebApplicationBuilderExtensions
{
    /// <summary>
    /// Adds the services that the endpoints need. Map them with <c>MapActors</c>, or with <c>MapActorsApi</c> beside the endpoints of an
    /// existing application. <c>AddActorsServer</c> calls this.
    /// </summary>
    /// <param name="builder">The web application. It also needs <c>AddActorsClient</c>, or a silo with <c>AddActors</c>.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsClient();
    /// builder.AddActorsHttp();
    /// var app = builder.Build();
    /// app.MapActorsApi().RequireAuthorization();
    /// </code>
    /// </example>
    public static WebApplicationBuilder AddActorsHttp(this WebApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddSettingsFiles();
        var services = builder.Services;
        services.AddActorsOptions<ActorsHttpOptions, ActorsHttpOptionsValidator>("Actors:Http");
        services.AddActorsOptions<SecurityOptions, SecurityOptionsValidator>("Actors:Security").AddSingleton<Callers>().AddSingleton<CallerCertificates>().AddSingleton<CallerRefusals>();
        services.AddSingleton<HostUsers>().AddSingleton<CallerReader>();
        StartGate.AddCheck<ExposureCheck>(services);
        builder.AddActorsLogging();
        services.AddActorsClient();
        AddressCheck.AddTo(services);
        services.TryAddSingleton<MappedApi>();
        services.AddSingleton<IConnectionListenerFactory, LoopbackOnly>();
        MemoryAdmission.AddTo(services);
        CorsWitness.AddTo(services);
        services.AddSingleton<RequestGate>().AddSingleton<Drain>().AddHostedService(provider => provider.GetRequiredService<Drain>());
        services.AddOptions<KestrelServerOptions>().Configure<IServiceProvider>(ConfigureHttps);
        return builder;
    }

    /// <summary>
    /// HTTPS has the same certificate as the connections of the cluster, unless the server's own section has one. Callers can have certificates too.
    /// </summary>
    private static void ConfigureHttps(KestrelServerOptions kestrel, IServiceProvider services)
    {
        var configuration = services.GetRequiredService<IConfiguration>();
        var own = configuration.GetSection("Kestrel");
        var hasOwn = own.GetSection("Certificates").Exists() || own.GetSection("Endpoints").GetChildren().Any(endpoint => endpoint.GetSection("Certificate").Exists());
        kestrel.ConfigureHttpsDefaults(https =>
        {
            // Not earlier, where an invalid setting would hide the other faults of the start.
            var tls = hasOwn ? null : services.GetService<ClusterTls>();
            if (tls?.Certificate is not null)
            {
                https.ServerCertificateSelector = (_, _) => tls.Certificate.TargetCertificate;
                https.OnAuthenticate = (_, options) => (options.ServerCertificateSelectionCallback, options.ServerCertificateContext) = (null, tls.Certificate);
            }

            if (configuration[CallerCertificates.AuthoritiesKey] is not null)
            {
                https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
                https.ClientCertificateValidation = (certificate, chain, _) => services.GetRequiredService<CallerCertificates>().IsTrusted(certificate, chain);
            }
        });
    }
}

using Actors.Clustering;
using Actors.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Configures OpenTelemetry for a server.</summary>
public static class ActorsTelemetryWebApplicationBuilderExtensions
{
    /// <summary>
    /// Collects the metrics of Actors, Orleans, ASP.NET Core and .NET. If the standard variable <c>OTEL_EXPORTER_OTLP_ENDPOINT</c> is set, they are
    /// exported there, together with logs, and traces of HTTP requests, grain calls and commits. The variables for a single signal, such as
    /// <c>OTEL_EXPORTER_OTLP_TRACES_ENDPOINT</c>, work too. The service's name is that of the application, or <c>OTEL_SERVICE_NAME</c>.
    /// </summary>
    /// <remarks>
    /// An application that already configures OpenTelemetry does not need this, and cannot use it together with <c>UseOtlpExporter</c>, which the
    /// service defaults of Aspire call. Call <c>AddActorsInstrumentation</c> on its builders of traces and metrics instead.
    /// <para>
    /// <c>Logging:OpenTelemetry:LogLevel:Default</c> selects the logs to export. OpenTelemetry drops logs without a warning while the
    /// collector is unreachable, or when its queue is full. Standard output still has them.
    /// </para>
    /// </remarks>
    /// <param name="builder">The web application.</param>
    /// <returns>Adds other exporters.</returns>
    /// <example>
    /// <code>
    /// builder.AddActorsTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());
    /// </code>
    /// </example>
    public static OpenTelemetryBuilder AddActorsTelemetry(this WebApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var configuration = builder.Configuration;
        var (traceSignal, metricSignal) = (OtlpSignal.Traces(configuration), OtlpSignal.Metrics(configuration));
        var (exportTraces, exportMetrics) = (OtlpExport.Read(traceSignal, Warn), OtlpExport.Read(metricSignal, Warn));
        var telemetry = builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService(builder.Environment.ApplicationName).AddEnvironmentVariableDetector())
            .WithMetrics(metrics =>
            {
                metrics.AddActorsInstrumentation().AddAspNetCoreInstrumentation().AddRuntimeInstrumentation();
                if (metricSignal.IsExported) metrics.AddOtlpExporter(exportMetrics);
            });
        var logSignal = OtlpSignal.Logs(configuration);
        var exportLogs = OtlpExport.Read(logSignal, Warn);

        // Scopes stay out: they hold what the text log does not show, such as the paths of requests.
        if (logSignal.IsExported)
        {
            telemetry.WithLogging(logs => logs.AddOtlpExporter(exportLogs), logs => logs.IncludeFormattedMessage = true);
        }

        return !traceSignal.IsExported ? telemetry : telemetry.WithTracing(traces =>
        {
            traces.AddActorsInstrumentation();
            traces.AddAspNetCoreInstrumentation(http => http.Filter = context => !IsProbe(context.Request.Path));
            traces.SetSampler(RequestSampler.Create(configuration, Warn));
            traces.AddOtlpExporter(exportTraces);
        });

        void Warn(string warning) => SettingsWarnings.Add(builder.Services, warning);
    }

    private static bool IsProbe(PathString path) => path == "/livez" || path == "/readyz" || path == "/metrics";
}

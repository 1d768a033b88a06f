using Actors.Telemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Actors to an application's own OpenTelemetry.</summary>
public static class ActorsInstrumentationExtensions
{
    private const string OwnNames = "Actors.*";

    /// <summary>
    /// Continues the traces of requests through grain calls, commits, sagas, sends, events, subscribers and webhooks. Background work
    /// starts no trace. Call it in every process: silos, front ends and clients. The sampler and the exporters stay yours.
    /// </summary>
    /// <remarks>If you use <c>Sdk.CreateTracerProviderBuilder</c>, build the provider before you add Actors to the host.</remarks>
    /// <param name="tracing">The builder.</param>
    /// <example>
    /// <code>
    /// builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddAspNetCoreInstrumentation().AddActorsInstrumentation());
    /// </code>
    /// </example>
    public static TracerProviderBuilder AddActorsInstrumentation(this TracerProviderBuilder tracing)
    {
        ArgumentNullException.ThrowIfNull(tracing);

        // The source of the Orleans runtime is omitted: it has many spans, and none of them helps to understand a request.
        return tracing.AddSource(OwnNames, OrleansSpans.SourceName).ConfigureServices(TraceFilter.AddTo);
    }

    /// <summary>Collects the metrics of Actors and Orleans.</summary>
    /// <param name="metrics">The builder.</param>
    /// <example>
    /// <code>
    /// builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddActorsInstrumentation());
    /// </code>
    /// </example>
    public static MeterProviderBuilder AddActorsInstrumentation(this MeterProviderBuilder metrics)
    {
        ArgumentNullException.ThrowIfNull(metrics);
        return metrics.AddMeter(OwnNames, "Microsoft.Orleans");
    }
}

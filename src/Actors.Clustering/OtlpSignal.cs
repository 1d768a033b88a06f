using Microsoft.Extensions.Configuration;

namespace Actors.Clustering;

/// <summary>What the standard variables of OpenTelemetry say about the export of traces, metrics or logs.</summary>
/// <param name="Name">The signal, as in the names of the variables.</param>
/// <param name="Configuration">The process's settings.</param>
internal sealed record OtlpSignal(string Name, IConfiguration Configuration)
{
    internal static OtlpSignal Traces(IConfiguration configuration) => new("TRACES", configuration);

    internal static OtlpSignal Metrics(IConfiguration configuration) => new("METRICS", configuration);

    internal static OtlpSignal Logs(IConfiguration configuration) => new("LOGS", configuration);

    internal string ExporterVariable => $"OTEL_{Name}_EXPORTER";

    /// <summary>The exporters that are named, in lower case.</summary>
    internal string[] Exporters
        => (Configuration[ExporterVariable] ?? "").ToLowerInvariant()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    internal bool IsExported
    {
        get
        {
            if (Exporters.Contains("none")) return false;
            var hasEndpoint = Find("ENDPOINT") is not null || !string.IsNullOrEmpty(Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"]);
            return hasEndpoint || Exporters.Contains("otlp");
        }
    }

    /// <summary>Returns the name of the variable with an option for this signal alone, such as ENDPOINT.</summary>
    internal string Variable(string option) => $"OTEL_EXPORTER_OTLP_{Name}_{option}";

    /// <summary>Returns an option for this signal alone, or null.</summary>
    internal string? Find(string option) => Configuration[Variable(option)]?.Trim() is { Length: > 0 } value ? value : null;
}

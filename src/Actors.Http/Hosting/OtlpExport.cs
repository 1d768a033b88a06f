using System.Globalization;
using Actors.Clustering;
using OpenTelemetry.Exporter;

namespace Actors.Hosting;

/// <summary>Reads the exporter's variables for a single signal. <c>AddOtlpExporter</c> reads only those that all signals share.</summary>
internal static class OtlpExport
{
    private const string HeadersAllowed = "Use name=value, separated by ','.";

    /// <summary>Returns what configures the exporter. As the standard says, invalid variables are reported and ignored.</summary>
    internal static Action<OtlpExporterOptions> Read(OtlpSignal signal, Action<string> warn)
    {
        if (signal.Exporters.Any(exporter => exporter is not ("otlp" or "none" or "prometheus")))
        {
            warn($"{signal.ExporterVariable} names an exporter that this process does not have. Use otlp or none.");
        }

        var endpoint = Find("ENDPOINT", ReadEndpoint, $"Use an address such as http://collector:4318/v1/{signal.Name.ToLowerInvariant()}.");
        var protocol = Find("PROTOCOL", ReadProtocol, "Use grpc or http/protobuf.");
        var timeout = Find("TIMEOUT", ReadMilliseconds, "Use a number of milliseconds.");
        var headers = Find("HEADERS", ReadHeaders, HeadersAllowed);
        var sharedHeaders = ReadHeaders(signal.Configuration["OTEL_EXPORTER_OTLP_HEADERS"] ?? "");
        if (sharedHeaders is null) warn($"OTEL_EXPORTER_OTLP_HEADERS is not valid, and is ignored. {HeadersAllowed}");
        if (signal.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is { Length: > 0 } shared && ReadEndpoint(shared) is null)
        {
            warn("OTEL_EXPORTER_OTLP_ENDPOINT is not valid. Use an address such as http://collector:4318.");
        }

        return options =>
        {
            if (endpoint is not null) options.Endpoint = endpoint;
            options.Protocol = protocol ?? options.Protocol;
            options.TimeoutMilliseconds = timeout ?? options.TimeoutMilliseconds;
            if (sharedHeaders is null) options.Headers = null;
            options.Headers = headers ?? options.Headers;
        };

        // Addresses and headers can contain secrets, so the value is not shown.
        T? Find<T>(string option, Func<string, T?> read, string allowed)
        {
            if (signal.Find(option) is not { } text) return default;
            var value = read(text);
            if (value is null) warn($"{signal.Variable(option)} is not valid, and is ignored. {allowed}");
            return value;
        }
    }

    private static Uri? ReadEndpoint(string text)
        => Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address : null;

    private static OtlpExportProtocol? ReadProtocol(string text) => text.ToLowerInvariant() switch
    {
        "grpc" => OtlpExportProtocol.Grpc,
        "http/protobuf" => OtlpExportProtocol.HttpProtobuf,
        _ => null,
    };

    private static string? ReadHeaders(string text)
    {
        var headers = text.Split(',', StringSplitOptions.RemoveEmptyEntries);
        return headers.All(header => header.Contains('=', StringComparison.Ordinal)) ? text : null;
    }

    private static int? ReadMilliseconds(string text)
        => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? number : null;
}

using Actors.Clustering;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Configures logs as text, or as JSON with trace and span ids.</summary>
internal static class ActorsLogging
{
    internal static void AddActorsLogging(this WebApplicationBuilder builder)
    {
        builder.Services.AddActorsOptions<ActorsLoggingOptions, ActorsLoggingOptionsValidator>("Actors:Logging");

        // This runs last, so it sees a logger factory that is registered after Actors. Another container passes a builder of its own.
        builder.Host.ConfigureContainer<object>(container =>
        {
            if (container is IServiceCollection services) FilteringLoggerFactory.AddTo(services);
        });
        if (!ActorsLoggingOptions.Is(builder.Configuration["Actors:Logging:Format"], ActorsLoggingOptions.Json)) return;
        builder.Logging.Configure(logging => logging.ActivityTrackingOptions = ActivityTrackingOptions.TraceId | ActivityTrackingOptions.SpanId);
        builder.Logging.AddJsonConsole(console =>
        {
            // The trace and span ids are scopes.
            console.IncludeScopes = true;
            console.TimestampFormat = "O";
            console.UseUtcTimestamp = true;
        });
    }
}

/// <summary>How a process logs to standard output. Section <c>Actors:Logging</c>.</summary>
internal sealed class ActorsLoggingOptions
{
    internal const string Json = "Json";
    internal const string Text = "Text";

    /// <summary>
    /// <c>Text</c>, or <c>Json</c>: one object per line, with the trace and span ids in its scopes.
    /// Default: Text.
    /// </summary>
    public string Format { get; set; } = Text;

    internal bool IsValid => Is(Format, Text) || Is(Format, Json);

    internal static bool Is(string? text, string format) => format.Equals(text?.Trim(), StringComparison.OrdinalIgnoreCase);
}

internal sealed class ActorsLoggingOptionsValidator : IValidateOptions<ActorsLoggingOptions>
{
    public ValidateOptionsResult Validate(string? name, ActorsLoggingOptions options) => new SettingsCheck("Actors:Logging")
        .Require("Format", options.Format, options.IsValid, "Use Text or Json.")
        .Result();
}

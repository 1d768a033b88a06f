using Actors.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>The settings that every member of a cluster shares.</summary>
internal static class ClusteringOptionsExtensions
{
    /// <summary>Reads the options from the settings. Call it before any code that configures them, so that code overrides settings.</summary>
    /// <param name="services">The process's services.</param>
    /// <param name="configuration">Its settings.</param>
    /// <param name="allowed">The providers that the process can use.</param>
    internal static IServiceCollection BindClusteringOptions(
        this IServiceCollection services, IConfiguration configuration, params ClusteringProvider[] allowed)
    {
        services.AddOptions<ClusteringOptions>().Configure(Bind).ValidateOnStart();
        services.AddSingleton<IValidateOptions<ClusteringOptions>>(new EarlySettings<ClusteringOptions>(
            configuration, ["Actors:Clustering:Provider", "Actors:ClusterId", "Actors:ServiceId", .. ConnectionSetting.Keys]));
        services.AddSettingsCheck<ClusteringOptions>(Check);
        return services.AddSingleton<IValidateOptions<ClusteringOptions>>(new ClusteringOptionsValidator(allowed, configuration));

        void Bind(ClusteringOptions bound)
        {
            var section = configuration.GetSection("Actors:Clustering");
            if (section["Provider"] is { } word) bound.Provider = SettingsText.ReadChoice<ClusteringProvider>(word);
            bound.ClusterId = configuration["Actors:ClusterId"] ?? bound.ClusterId;
            bound.ServiceId = configuration["Actors:ServiceId"] ?? bound.ServiceId;
            bound.Redis = ConnectionSetting.Redis.Read(configuration);
            bound.Postgres = ConnectionSetting.Postgres.Read(configuration);
            bound.StartTimeout = new SettingsSection(section.Path, configuration).Get(nameof(bound.StartTimeout), bound.StartTimeout);

            // The validator checks the original text, and refuses values that cannot be parsed.
            if (bool.TryParse(section["AllowUnsafe"], out var unsafely)) bound.AllowUnsafe = unsafely;
        }

        SettingsSection Check(ClusteringOptions options)
        {
            var settings = new SettingsSection("Actors:Clustering", configuration);
            settings.Get(nameof(options.StartTimeout), options.StartTimeout);
            return settings;
        }
    }

    /// <summary>
    /// Returns the options as they are configured so far. They decide which services are registered, and can be invalid: the host reports
    /// this with all other invalid settings when it starts.
    /// </summary>
    internal static ClusteringOptions GetClusteringOptions(this IServiceCollection services)
    {
        var options = new ClusteringOptions();
        foreach (var configure in services.Where(service => !service.IsKeyedService).Select(service => service.ImplementationInstance)
            .OfType<IConfigureOptions<ClusteringOptions>>())
        {
            configure.Configure(options);
        }

        return options;
    }

    /// <summary>Whether traces are exported. If so, Orleans must propagate the trace context with its messages.</summary>
    internal static bool IsTraced(this IConfiguration configuration) => OtlpSignal.Traces(configuration).IsExported;
}

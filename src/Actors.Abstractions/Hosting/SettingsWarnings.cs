using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Logs settings that may not have the effect that was meant. Each once, although options are validated often.</summary>
internal sealed partial class SettingsWarnings(IServiceProvider services)
{
    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);

    /// <summary>Reports the faults and warnings of settings that are not read by <c>AddActorsOptions</c>, when the host starts.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="read">Reads the settings, given the options as they are in the end.</param>
    internal static void AddCheck<TOptions>(IServiceCollection services, Func<TOptions, SettingsSection> read)
        where TOptions : class
    {
        services.TryAddSingleton<SettingsWarnings>();
        services.AddOptions<TOptions>().ValidateOnStart();
        services.AddSingleton<IValidateOptions<TOptions>>(
            provider => new Validator<TOptions>(provider.GetRequiredService<SettingsWarnings>(), read));
    }

    /// <summary>Logs a warning when the host starts.</summary>
    internal static void Add(IServiceCollection services, string warning)
    {
        services.TryAddSingleton<SettingsWarnings>();
        services.AddOptions<Start>().Configure<SettingsWarnings>((_, warnings) => warnings.Log(warning)).ValidateOnStart();
    }

    /// <summary>Logs the warnings of a section, and returns its faults.</summary>
    internal ValidateOptionsResult Report(SettingsSection settings)
    {
        settings.Warnings.ForEach(Log);
        return settings.Check.Result();
    }

    /// <summary>Logs a warning, unless it has been logged before.</summary>
    internal void Log(string warning)
    {
        if (_logged.TryAdd(warning, true) && services.GetService<ILogger<SettingsWarnings>>() is { } logger) LogWarning(logger, warning);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    /// <summary>Options without members, which the host creates before it starts any service.</summary>
    private sealed class Start;

    private sealed class Validator<TOptions>(SettingsWarnings warnings, Func<TOptions, SettingsSection> read) : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options) => warnings.Report(read(options));
    }
}

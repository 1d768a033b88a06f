using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Logs settings that may not have the effect that was meant. Each once, although options are validated often.</summary>
internal sealed partial class SettingsWarnings(IServiceProvider services)
{
    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);

    /// <summary>Logs a warning when the host starts.</summary>
    internal static void Add(IServiceCollection services, string warning)
    {
        services.TryAddSingleton<SettingsWarnings>();
        services.AddOptions<Start>().Configure<SettingsWarnings>((_, warnings) => warnings.Log(warning)).ValidateOnStart();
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
}

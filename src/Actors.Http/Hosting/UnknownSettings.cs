using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Warns about unknown settings, such as misspelt ones, after all settings have been read.</summary>
internal sealed partial class UnknownSettings(
    AskedSettings asked, IConfigurationRoot configuration, bool isSilo, ILogger<UnknownSettings> logger) : LifecycleService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        var unread = asked.FindUnknown(configuration);
        var leftToSilos = unread.Where(one => !isSilo && SiloSettings.Contains(one.Setting)).ToList();
        if (leftToSilos.Count > 0) LogLeftToSilos(leftToSilos.Select(one => one.Setting));

        foreach (var (setting, nearest) in unread.Except(leftToSilos))
        {
            var variable = nearest.Replace(":", "__", StringComparison.Ordinal);
            if (SettingsFiles.IsPath(setting)) LogNoVariable(setting, "The suffix _FILE");
            else if (setting.Equals(variable, StringComparison.OrdinalIgnoreCase)) LogNoVariable(setting, $"Write {nearest}: '__' for ':'");
            else if (AskedSettings.IsNear(setting, nearest)) LogMisspelt(setting, nearest, variable);
            else LogUnknown(setting);
        }

        foreach (var setting in asked.FindGarbled(configuration)) LogGarbled(setting);
        return Task.CompletedTask;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Unknown setting {Setting}. It has no effect. Did you mean {Nearest} ({Variable})?")]
    private partial void LogMisspelt(string setting, string nearest, string variable);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Unknown setting {Setting}. It has no effect. Remove it, or correct its name.")]
    private partial void LogUnknown(string setting);

    [LoggerMessage(Level = LogLevel.Information, Message = "Only silos read these settings: {Settings}.")]
    private partial void LogLeftToSilos(IEnumerable<string> settings);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Setting} has no effect. {Spelling} works only in environment variables.")]
    private partial void LogNoVariable(string setting, string spelling);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The setting {Setting} has characters that cannot be read. Save its file as UTF-8.")]
    private partial void LogGarbled(string setting);
}

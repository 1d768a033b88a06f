using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography;
using Actors.Input;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Explains invalid settings of logging and of the web server. The framework has no exception type of its own for them.</summary>
internal static class FrameworkSettings
{
    /// <summary>Returns the lines for a failed start, or none if it has another cause.</summary>
    internal static List<string> Explain(Exception exception, IConfiguration configuration)
    {
        var cause = EchoedText.Mask(exception.Message.Split('\n')[0].Trim());
        if (exception is InvalidOperationException { Source: { } assembly } && ReadsSettings(assembly))
        {
            return [.. CheckLevels(configuration).Result().Failures ?? [$"A setting is not valid. {cause}"]];
        }

        if (!IsOfWebServer(exception)) return [];
        return
        [
            $"The web server cannot start: {cause.TrimEnd('.')}. Check Actors:Http:Urls and the section Kestrel. "
            + "An https:// address needs Actors:Security:Tls:CertificateFile or Kestrel:Certificates:Default:Path.",
        ];
    }

    private static bool ReadsSettings(string assembly) => assembly is "Microsoft.Extensions.Configuration.Binder"
        or "Microsoft.Extensions.Logging.Configuration" or "Microsoft.Extensions.Logging.Console";

    private static SettingsCheck CheckLevels(IConfiguration configuration)
    {
        var check = new SettingsCheck("Logging");
        foreach (var (key, level) in configuration.GetSection("Logging").AsEnumerable(makePathsRelative: true))
        {
            if (string.IsNullOrEmpty(level) || !key.Contains("LogLevel:", StringComparison.OrdinalIgnoreCase)) continue;
            check.Require(key, level, Enum.TryParse<LogLevel>(level, ignoreCase: true, out _), SettingsText.Allowed(typeof(LogLevel)));
        }

        return check;
    }

    private static bool IsOfWebServer(Exception exception)
    {
        var canBeSetting = exception is IOException or SocketException or CryptographicException or UnauthorizedAccessException
            or InvalidOperationException;
        var namespaces = new StackTrace(exception).GetFrames().Select(frame => frame.GetMethod()?.DeclaringType?.Namespace ?? "");
        return canBeSetting && namespaces.Any(name => name.StartsWith("Microsoft.AspNetCore.Server.Kestrel", StringComparison.Ordinal));
    }
}

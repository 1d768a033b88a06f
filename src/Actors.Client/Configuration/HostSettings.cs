using Microsoft.Extensions.Configuration;

namespace Actors.Configuration;

/// <summary>
/// The settings that decide where a process listens, whom it trusts and where it sends its data. The right to write a document must not
/// include these: Kestrel, for one, opens a new endpoint as soon as its section changes.
/// </summary>
internal static class HostSettings
{
    private const string TelemetryPrefix = "OTEL_";

    private static readonly string[] Sections =
    [
        "Actors", "Orleans", "ConnectionStrings", "Kestrel", "Authentication", "AllowedHosts",
        "Urls", "Http_Ports", "Https_Ports", "Https_Port", "ForwardedHeaders_Enabled",
    ];

    /// <summary>Returns the name of the host's section that a key is in, or null if the key belongs to the application.</summary>
    internal static string? Find(string key)
    {
        var root = key.Split(ConfigurationPath.KeyDelimiter, 2)[0];
        if (root.StartsWith(TelemetryPrefix, StringComparison.OrdinalIgnoreCase)) return $"{TelemetryPrefix}*";
        return Sections.FirstOrDefault(section => section.Equals(root, StringComparison.OrdinalIgnoreCase));
    }
}

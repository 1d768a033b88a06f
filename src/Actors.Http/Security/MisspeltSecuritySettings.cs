using Actors.Hosting;
using Microsoft.Extensions.Configuration;

namespace Actors.Security;

/// <summary>Finds settings that are meant to switch authentication on, but have a name that nothing reads.</summary>
internal static class MisspeltSecuritySettings
{
    private const string Section = "Actors:Security";

    private static readonly string[] Known =
        [$"{Section}:OwnerTokenFile", $"{Section}:Issuers", $"{Section}:Certificates:AuthoritiesFile", $"{Section}:Certificates:Grants"];

    /// <summary>Returns a message for each.</summary>
    /// <remarks>The name is checked first, because a setting whose value was read no longer counts as unknown.</remarks>
    internal static IEnumerable<string> Find(IConfiguration configuration)
        => from root in configuration.GetChildren()
           where root.Key.StartsWith("Actors", StringComparison.OrdinalIgnoreCase)
           from setting in Flatten(root)
           where IsMisspelt(setting.Path) && !string.IsNullOrEmpty(setting.Value)
           select $"Unknown setting {setting.Path}. Callers would need no token. Remove it, or use {Section}:OwnerTokenFile, "
               + $"{Section}:Issuers:0:Issuer or {CallerCertificates.AuthoritiesKey}. Only environment variables have '__' for ':'.";

    private static IEnumerable<IConfigurationSection> Flatten(IConfigurationSection section)
        => section.GetChildren().SelectMany(Flatten).Prepend(section);

    /// <summary>Whether a name is in the section of security, and unknown.</summary>
    internal static bool IsMisspelt(string key)
    {
        var letters = AskedSettings.Letters(key);
        if (!letters.StartsWith("ACTORSSECURITY", StringComparison.Ordinal)) return false;
        if (letters.StartsWith("ACTORSSECURITYTLS", StringComparison.Ordinal)) return false;

        // A key does not switch authentication on. Its own check names the right setting.
        if (letters.Contains(Protection.Encryption.Word, StringComparison.Ordinal)) return false;
        return !Known.Any(known => $"{key}:".StartsWith($"{known}:", StringComparison.OrdinalIgnoreCase));
    }
}

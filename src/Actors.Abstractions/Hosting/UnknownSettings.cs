using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>Refuses settings that are meant for Actors, and that nothing reads.</summary>
internal sealed partial class UnknownSettings(IConfiguration configuration) : IStartCheck
{
    private const string Root = "ACTORS";

    public IEnumerable<string> FindFaults()
    {
        // The configuration itself hides keys such as Keys:0_FILE.
        var providers = (configuration as IConfigurationRoot)?.Providers ?? [];
        var given = from provider in providers
                    from root in provider.GetChildKeys([], null).Distinct(StringComparer.OrdinalIgnoreCase)
                    where MayBeOurs(root)
                    from setting in Flatten(provider, root)
                    select setting;
        return given.Select(setting => Explain(setting.Key, setting.Value)).OfType<string>();
    }

    private string? Explain(string key, string value)
    {
        if (IsOfPlatform(key, value)) return null;
        var name = SettingsFiles.IsReadFromFile(configuration, key) ? SettingsFiles.WithoutSuffix(key) : key;
        if (KnownSettings.Contains(name))
        {
            var isGarbled = value.Contains('\uFFFD', StringComparison.Ordinal);
            return isGarbled ? $"The setting {key} has characters that cannot be read. Save its file as UTF-8." : null;
        }

        if (SettingsFiles.IsPath(name) && KnownSettings.Contains(SettingsFiles.WithoutSuffix(name)))
        {
            return $"{key} has no effect. The suffix _FILE works only in environment variables, and not with an IHostBuilder. "
                + $"Set {SettingsFiles.WithoutSuffix(name)} to the value.";
        }

        var (nearest, distance) = KnownSettings.FindNearest(name);
        if (!IsMeantForUs(name, nearest, distance)) return null;
        if (name.Equals(SettingNames.VariableOf(nearest), StringComparison.OrdinalIgnoreCase))
        {
            return $"{key} has no effect. Write {nearest}: '__' for ':' works only in environment variables.";
        }

        // At most half of what follows the root may differ.
        var isNear = distance * 2 <= KnownSettings.Letters(name).Length - Root.Length;
        return (isNear ? nearest : KnownSettings.FindElsewhere(name)) is { } meant
            ? $"Unknown setting {key}. Did you mean {meant} ({SettingNames.VariableOf(meant)})?"
            : $"Unknown setting {key}. Remove it, or correct its name.";
    }

    private bool IsMeantForUs(string name, string nearest, int distance)
    {
        if (OurSection().IsMatch(name)) return true;

        // Other names belong to other programs, unless they are almost one of ours, which is missing.
        if (configuration[nearest] is not null) return false;
        var isNumberedDatabase = name.StartsWith("ConnectionStrings", StringComparison.OrdinalIgnoreCase) && char.IsAsciiDigit(name[^1]);
        return distance <= 1 && !isNumberedDatabase;
    }

    private static bool MayBeOurs(string root)
    {
        // What is left of an argument with a wrong dash has a message of its own.
        if (root is not [var first, ..] || !char.IsAsciiLetter(first)) return false;
        var letters = KnownSettings.Letters(root);
        return letters.StartsWith("ACTOR", StringComparison.Ordinal)
            || letters.StartsWith("CONNECTIONSTRING", StringComparison.Ordinal)
            || KnownSettings.Distance(letters, Root) <= 1;
    }

    // Kubernetes gives each pod variables such as ACTORS_SILO_PORT=tcp://..., for a service with the name actors-silo.
    private static bool IsOfPlatform(string key, string value)
        => ServiceVariable().IsMatch(key) || (key.EndsWith("PORT", StringComparison.Ordinal) && ServiceAddress().IsMatch(value));

    private static IEnumerable<(string Key, string Value)> Flatten(IConfigurationProvider provider, string key)
    {
        // WebApplicationFactory passes an empty value for every section.
        if (provider.TryGet(key, out var value) && !string.IsNullOrEmpty(value)) yield return (key, value);
        foreach (var child in provider.GetChildKeys([], key).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            foreach (var below in Flatten(provider, ConfigurationPath.Combine(key, child))) yield return below;
        }
    }

    [GeneratedRegex("^Actors(:|__)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OurSection();

    [GeneratedRegex(@"[_:](SERVICE_(HOST|PORT)|PORT_\d+_(TCP|UDP|SCTP))(_|$)")]
    private static partial Regex ServiceVariable();

    [GeneratedRegex("^(tcp|udp|sctp)://")]
    private static partial Regex ServiceAddress();
}

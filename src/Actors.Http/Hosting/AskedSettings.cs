using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>
/// Records every setting of Actors that the process reads, so that no separate list of settings is needed. It has no values
/// itself. Configuration asks the source that was added last first, so this one sees every key.
/// </summary>
internal sealed class AskedSettings : ConfigurationProvider, IConfigurationSource
{
    private readonly ConcurrentDictionary<string, bool> _asked = new(StringComparer.OrdinalIgnoreCase);

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override bool TryGet(string key, out string? value)
    {
        if (IsOurs(key)) _asked.TryAdd(key, true);
        return base.TryGet(key, out value);
    }

    /// <summary>Returns the settings that have a value but were never read, each with the most similar known setting.</summary>
    internal IReadOnlyList<(string Setting, string Nearest)> FindUnknown(IConfigurationRoot configuration) =>
    [
        .. Given(configuration).Where(setting => IsUnknown(setting.Key, setting.Value, configuration))
            .Select(setting => setting.Key).Distinct(StringComparer.OrdinalIgnoreCase)
            .Select(key => (key, FindNearest(key))),
    ];

    /// <summary>Returns the names with a value, of any program, except those of ours that have been read so far.</summary>
    internal IEnumerable<string> FindUnread(IConfigurationRoot configuration)
        => (from provider in configuration.Providers
            where provider != this
            from root in provider.GetChildKeys([], null).Distinct(StringComparer.OrdinalIgnoreCase)
            from setting in Settings(provider, root)
            where !_asked.ContainsKey(setting.Key) && !SettingsFiles.NamesFile(setting.Key)
            select setting.Key).Distinct(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the settings with characters that were lost when their file was read as UTF-8.</summary>
    internal IEnumerable<string> FindGarbled(IConfigurationRoot configuration) => Given(configuration)
        .Where(setting => IsOurs(setting.Key) && setting.Value.Contains('\uFFFD', StringComparison.Ordinal))
        .Select(setting => setting.Key).Distinct(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a name without its separators and in upper case, so that its spellings can be compared.</summary>
    internal static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();

    /// <summary>Whether a name can be a misspelling of another: at most half of what follows "Actors" differs.</summary>
    internal static bool IsNear(string name, string other)
        => Distance(Letters(name), Letters(other)) * 2 <= Letters(name).Length - "Actors".Length;

    private static bool IsOurs(string key) => key.StartsWith("Actors:", StringComparison.OrdinalIgnoreCase)
        || SettingNames.Respell(key).StartsWith("ConnectionStrings:actors_", StringComparison.OrdinalIgnoreCase);

    private string FindNearest(string key)
    {
        var nearest = SettingNames.Respell(_asked.Keys.MinBy(known => Distance(Letters(known), Letters(key))) ?? "");

        // A list takes no value itself.
        return _asked.ContainsKey($"{nearest}:0") ? $"{nearest}:0" : nearest;
    }

    private bool IsUnknown(string key, string value, IConfiguration configuration)
    {
        if (_asked.ContainsKey(key) || SettingsFiles.NamesFile(key)) return false;
        if (key.StartsWith("Actors:", StringComparison.OrdinalIgnoreCase)) return true;
        if (key.StartsWith("Actors__", StringComparison.OrdinalIgnoreCase)) return true;

        // Kubernetes gives each pod variables such as ACTORS_SILO_PORT=tcp://..., for a service with the name actors-silo.
        if (value.StartsWith("tcp://", StringComparison.Ordinal)) return false;

        // Other names belong to other programs, unless they are one of ours with other separators.
        return _asked.Keys.Any(known => Letters(known) == Letters(key) && configuration[known] is null);
    }

    // Sources that were added later are asked first, so reads of their settings are not recorded here.
    private IEnumerable<(string Key, string Value)> Given(IConfigurationRoot configuration)
        => from provider in configuration.Providers.TakeWhile(provider => provider != this)
           from root in provider.GetChildKeys([], null).Distinct(StringComparer.OrdinalIgnoreCase)
           where root.StartsWith("Actors", StringComparison.OrdinalIgnoreCase)
               || root.StartsWith("ConnectionStrings", StringComparison.OrdinalIgnoreCase)
           from setting in Settings(provider, root)
           select setting;

    private static IEnumerable<(string Key, string Value)> Settings(IConfigurationProvider provider, string key)
    {
        // WebApplicationFactory passes an empty value for every section.
        if (provider.TryGet(key, out var value) && !string.IsNullOrEmpty(value)) yield return (key, value);
        foreach (var child in provider.GetChildKeys([], key).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            foreach (var below in Settings(provider, ConfigurationPath.Combine(key, child))) yield return below;
        }
    }

    /// <summary>The Levenshtein distance.</summary>
    private static int Distance(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 1; i <= one.Length; i++)
        {
            var (diagonal, left) = (row[0], i);
            for (var j = 1; j <= other.Length; j++)
            {
                var changed = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j - 1] = left;
                left = Math.Min(changed, Math.Min(diagonal, left) + 1);
            }

            row[^1] = left;
        }

        return row[^1];
    }
}

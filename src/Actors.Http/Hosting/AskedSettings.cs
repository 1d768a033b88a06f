using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>
/// Records every setting under <c>Actors</c> that the process reads, so that no separate list of settings is needed. It has no values
/// itself. Configuration asks the source that was added last first, so this one sees every key.
/// </summary>
internal sealed class AskedSettings : ConfigurationProvider, IConfigurationSource
{
    private const string Section = "Actors:";
    private readonly ConcurrentDictionary<string, bool> _asked = new(StringComparer.OrdinalIgnoreCase);

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override bool TryGet(string key, out string? value)
    {
        if (key.StartsWith(Section, StringComparison.OrdinalIgnoreCase)) _asked.TryAdd(key, true);
        return base.TryGet(key, out value);
    }

    /// <summary>Returns the settings that have a value but were never read, each with the most similar known setting.</summary>
    internal IReadOnlyList<(string Setting, string Nearest)> FindUnknown(IConfigurationRoot configuration)
    {
        // Sources that were added later are asked first, so reads of their settings are not recorded here.
        var before = configuration.Providers.TakeWhile(provider => provider != this);
        return
        [
            .. before.SelectMany(provider => Settings(provider, "Actors")).Distinct(StringComparer.OrdinalIgnoreCase)
                .Where(setting => !_asked.ContainsKey(setting) && !SettingsFiles.IsPath(setting))
                .Select(setting => (setting, _asked.Keys.MinBy(known => Distance(known.ToUpperInvariant(), setting.ToUpperInvariant())) ?? "")),
        ];
    }

    /// <summary>Returns a name without its separators and in upper case, so that its spellings can be compared.</summary>
    internal static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();

    private static IEnumerable<string> Settings(IConfigurationProvider provider, string path)
    {
        foreach (var child in provider.GetChildKeys([], path).Distinct(StringComparer.OrdinalIgnoreCase))
        {
            var key = ConfigurationPath.Combine(path, child);

            // WebApplicationFactory passes an empty value for every section.
            if (provider.TryGet(key, out var value) && !string.IsNullOrEmpty(value)) yield return key;
            foreach (var below in Settings(provider, key)) yield return below;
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

using System.Runtime.InteropServices;
using Microsoft.Extensions.Configuration;

namespace Actors.Configuration;

/// <summary>The providers of a configuration that precede a document.</summary>
internal sealed class EarlierProviders(IConfigurationRoot root, DocumentConfigurationProvider document)
{
    // Several documents can hide keys of one provider.
    private static readonly Lock Gate = new();

    private IEnumerable<IConfigurationProvider> Unfiltered
        => root.Providers.Select(FilteredProvider.Unwrap).TakeWhile(provider => provider != document);

    /// <summary>Reads a key as if the document hid nothing.</summary>
    internal bool TryGet(string key, out string? value)
    {
        foreach (var provider in Unfiltered.Reverse())
        {
            if (provider.TryGet(key, out value)) return true;
        }

        value = null;
        return false;
    }

    internal IEnumerable<string> GetChildKeys(string path) => Unfiltered
        .Aggregate(Enumerable.Empty<string>(), (keys, provider) => provider.GetChildKeys(keys, path))
        .Distinct(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a test for a change since this call. A callback could run after listeners that read the settings.</summary>
    internal Func<bool> Watch()
    {
        var providers = root.Providers;
        var tokens = Unfiltered.Select(provider => provider.GetReloadToken()).ToList();
        return () => !ReferenceEquals(providers, root.Providers) || tokens.Exists(token => token is { HasChanged: true });
    }

    /// <summary>Filters the providers that have a hidden key. Returns false if one still has it, so that only null can hide it.</summary>
    /// <remarks>The README says why null is not enough, and why the list is changed in place.</remarks>
    internal bool TryHide(string key)
    {
        if (root.Providers is not List<IConfigurationProvider> list) return !TryGet(key, out _);

        foreach (ref var provider in CollectionsMarshal.AsSpan(list))
        {
            if (FilteredProvider.Unwrap(provider) == document) break;
            if (!Has(provider, key)) continue;
            lock (Gate) provider = FilteredProvider.Wrap(provider, document);
        }

        return true;
    }

    // An earlier document would filter its own earlier providers, which doubles the work with each document.
    private static bool Has(IConfigurationProvider provider, string key)
        => FilteredProvider.Unwrap(provider) is DocumentConfigurationProvider earlier ? earlier.Has(key) : provider.TryGet(key, out _);
}

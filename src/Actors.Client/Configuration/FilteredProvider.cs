using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Actors.Configuration;

/// <summary>
/// A provider without the keys that later documents hide. It is a chained provider, because libraries that search a configuration for
/// providers look inside those.
/// </summary>
internal sealed class FilteredProvider : ChainedConfigurationProvider, IConfigurationProvider
{
    private readonly IConfigurationProvider _inner;
    private readonly DocumentConfigurationProvider[] _documents;

    private FilteredProvider(IConfigurationProvider inner, DocumentConfigurationProvider[] documents)
        : base(new ChainedConfigurationSource { Configuration = RootOf(inner), ShouldDisposeConfiguration = true })
        => (_inner, _documents) = (inner, documents);

    internal static IConfigurationProvider Wrap(IConfigurationProvider provider, DocumentConfigurationProvider document)
    {
        var others = (provider as FilteredProvider)?._documents ?? [];
        return others.Contains(document) ? provider : new FilteredProvider(Unwrap(provider), [.. others, document]);
    }

    internal static IConfigurationProvider Unwrap(IConfigurationProvider provider) => (provider as FilteredProvider)?._inner ?? provider;

    bool IConfigurationProvider.TryGet(string key, out string? value)
    {
        if (_inner.TryGet(key, out value) && !IsHidden(key)) return true;
        value = null;
        return false;
    }

    IEnumerable<string> IConfigurationProvider.GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
        => _inner.GetChildKeys(earlierKeys, parentPath);

    IChangeToken IConfigurationProvider.GetReloadToken() => _inner.GetReloadToken();

    void IConfigurationProvider.Load() => _inner.Load();

    public override string? ToString() => _inner.ToString();

    private static ConfigurationRoot RootOf(IConfigurationProvider provider)
    {
        // A root loads the providers that it is created with, and this one is loaded.
        var providers = new List<IConfigurationProvider>();
        var root = new ConfigurationRoot(providers);
        providers.Add(provider);
        return root;
    }

    private bool IsHidden(string key) => _documents.Any(document => document.Hides(key));
}

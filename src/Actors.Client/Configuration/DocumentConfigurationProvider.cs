using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Actors.Configuration;

/// <summary>The last good settings of a document. It is empty until its <see cref="DocumentFollower"/> has started.</summary>
internal sealed class DocumentConfigurationProvider : ConfigurationProvider, IConfigurationSource
{
    private readonly IConfigurationRoot _root;
    private readonly EarlierProviders _earlier;
    private SettingsOverlay _overlay;

    internal DocumentConfigurationProvider(IConfigurationRoot root, string document, bool optional, string? section)
    {
        (_root, Document, IsOptional, Section) = (root, document, optional, section);
        _earlier = new EarlierProviders(root, this);
        _overlay = new SettingsOverlay(new DocumentSettings(), section, _earlier);
    }

    internal string Document { get; }

    internal bool IsOptional { get; }

    internal string? Section { get; }

    private SettingsOverlay Overlay
    {
        get
        {
            var overlay = Volatile.Read(ref _overlay);
            return overlay.IsOutdated ? Renew(overlay) : overlay;
        }
    }

    // A builder builds all its sources again when one is inserted, and the settings must survive that.
    public IConfigurationProvider Build(IConfigurationBuilder builder) => ReferenceEquals(builder, _root) ? this : new Copy(this);

    public override bool TryGet(string key, out string? value)
    {
        var overlay = Overlay;
        if (overlay.TryGet(key, out value)) return true;
        return overlay.Hides(key) && !_earlier.TryHide(key);
    }

    // Earlier providers have just loaded, and not all of them signal a change.
    public override void Load()
    {
        var overlay = Volatile.Read(ref _overlay);
        if (overlay.HasFlags) Renew(overlay);
    }

    public override void Set(string key, string? value) => Overlay.Set(key, value);

    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
        => Overlay.GetChildKeys(earlierKeys, parentPath);

    public override string ToString() => $"Actors document '{Document}'";

    internal bool Has(string key) => Overlay.TryGet(key, out _);

    internal bool Hides(string key) => Overlay.Hides(key);

    /// <summary>Replaces all settings in one step, and calls the listeners. Throws what they throw.</summary>
    internal void Replace(DocumentSettings settings)
    {
        // Microsoft.FeatureManagement reads Data by reflection, if it is set to merge the sources itself.
        Data = new Dictionary<string, string?>(settings.Values, StringComparer.OrdinalIgnoreCase);
        Volatile.Write(ref _overlay, new SettingsOverlay(settings, Section, _earlier));
        OnReload();
    }

    private SettingsOverlay Renew(SettingsOverlay overlay)
    {
        // A document that has arrived meanwhile must stay.
        var renewed = new SettingsOverlay(overlay.Settings, Section, _earlier);
        Interlocked.CompareExchange(ref _overlay, renewed, overlay);
        return renewed;
    }

    /// <summary>The document in another builder that was given the host's sources. Its providers are out of reach, so null hides.</summary>
    private sealed class Copy(DocumentConfigurationProvider original) : IConfigurationProvider
    {
        public bool TryGet(string key, out string? value)
        {
            var overlay = original.Overlay;
            if (overlay.TryGet(key, out value)) return true;
            return overlay.Hides(key) && original._earlier.TryGet(key, out _);
        }

        public void Set(string key, string? value) => original.Set(key, value);

        public IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
            => original.GetChildKeys(earlierKeys, parentPath);

        public IChangeToken GetReloadToken() => original.GetReloadToken();

        public void Load() => original.Load();

        public override string ToString() => original.ToString();
    }
}

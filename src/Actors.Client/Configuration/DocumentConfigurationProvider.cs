using Microsoft.Extensions.Configuration;

namespace Actors.Configuration;

/// <summary>The last good settings of a document. It is empty until its <see cref="DocumentFollower"/> has started.</summary>
internal sealed class DocumentConfigurationProvider(string document, bool optional, string? section)
    : ConfigurationProvider, IConfigurationSource
{
    internal string Document => document;

    internal bool IsOptional => optional;

    internal string? Section => section;

    // A builder builds all its sources again when one is inserted, and the settings must survive that.
    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override string ToString() => $"Actors document '{document}'";

    /// <summary>Replaces all settings in one step, and calls the listeners. Throws what they throw.</summary>
    internal void Replace(Dictionary<string, string?> settings)
    {
        Data = settings;
        OnReload();
    }
}

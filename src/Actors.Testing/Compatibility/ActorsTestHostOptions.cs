using System.ComponentModel;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Testing;

[Obsolete("Use the parameters of ActorsTestHost.StartAsync."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActorsTestHostOptions
{
    /// <summary>The database, which the host does not dispose. Default: a new one in memory.</summary>
    public IRecordDatabase? Database { get; set; }

    /// <summary>Adds entity types and saga definitions. Default: none.</summary>
    public Action<ActorsBuilder>? Configure { get; set; }

    /// <summary>Adds or replaces services. Default: none.</summary>
    public Action<IServiceCollection>? ConfigureServices { get; set; }

    /// <summary>Settings, such as <c>Actors:Locks:WaitersMax</c>. Default: none.</summary>
    public Dictionary<string, string?> Settings { get; } = [];

    internal void ApplyTo(ISiloBuilder silo)
    {
        foreach (var (key, value) in Settings) silo.Configuration[key] = value;
        if (Database is not null) silo.Services.AddSingleton(Database);
        ConfigureServices?.Invoke(silo.Services);
    }
}

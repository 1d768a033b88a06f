using Actors.Clustering;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Reads a silo's storage settings from the environment, for commands that work on the databases directly.</summary>
internal static class StoreSettings
{
    /// <param name="data">Replaces the settings' store with the SQLite file in this folder; null for none.</param>
    /// <param name="databases">Replace the settings' store with these PostgreSQL databases; empty for none.</param>
    /// <exception cref="ActorsSetupException">A setting is invalid.</exception>
    internal static StorageOptions Read(string? data, IReadOnlyList<string> databases)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddEnvironmentVariables();
        builder.AddSettingsFiles();
        CheckFiles(builder.Services);

        var isReplaced = data is not null || databases.Count > 0;
        var configuration = isReplaced ? Replace(builder.Configuration, data, databases) : builder.Configuration;
        var clustering = new ServiceCollection().BindClusteringOptions(configuration).GetClusteringOptions();
        var (options, settings, addresses) = StorageWiring.ReadChecked(configuration, clustering);
        SettingsSection[] sections = [settings, addresses];
        var faults = sections.SelectMany(section => section.Check.Result().Failures ?? []).ToList();
        faults.AddRange(ConnectionSetting.FindConflicts(configuration));
        if (options is { Provider: StorageProvider.Sqlite or StorageProvider.Memory, Databases.Count: > 0 })
        {
            faults.Add(
                $"The connection string of PostgreSQL has no effect, because the storage provider is {options.Provider}. Set "
                + "Actors:Storage:Provider (Actors__Storage__Provider) to Postgres, or name the store with --database or --data.");
        }

        if (faults.Count > 0) throw new ActorsSetupException(string.Join('\n', faults));
        return options;
    }

    private static void CheckFiles(IServiceCollection services)
    {
        using var provider = services.BuildServiceProvider();
        try
        {
            provider.GetService<IStartupValidator>()?.Validate();
        }
        catch (OptionsValidationException fault)
        {
            throw new ActorsSetupException(fault.Message, fault);
        }
    }

    private static IConfigurationRoot Replace(ConfigurationManager configuration, string? data, IReadOnlyList<string> databases)
    {
        var settings = configuration.GetSection("Actors:Storage").AsEnumerable()
            .Where(setting => !setting.Key.StartsWith("Actors:Storage:Databases", StringComparison.OrdinalIgnoreCase))
            .ToDictionary(StringComparer.OrdinalIgnoreCase);
        settings["Actors:Storage:Provider"] = $"{(data is null ? StorageProvider.Postgres : StorageProvider.Sqlite)}";
        settings["Actors:Data"] = data;
        foreach (var (index, address) in databases.Index()) settings[$"Actors:Storage:Databases:{index}"] = address;
        return new ConfigurationBuilder().AddInMemoryCollection(settings).Build();
    }
}

using Actors.Clustering;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Registers the databases that the settings name.</summary>
internal static class StorageWiring
{
    internal static void AddStorage(this IServiceCollection services, IConfiguration configuration)
    {
        var clustering = services.GetClusteringOptions();
        var (options, _, addresses) = ReadChecked(configuration, clustering);

        // Read again, because Actors:Data can still change.
        services.AddSettingsCheck<StorageOptions>(_ => ReadChecked(configuration, clustering).Settings);
        services.AddSettingsCheck<StorageOptions>(_ => addresses);
        services.AddSingleton<IValidateOptions<StorageOptions>>(new EarlySettings<StorageOptions>(
            configuration, "Actors:Storage:Provider", "Actors:Storage:Databases", "Actors:Storage:Databases:0"));
        switch (options.Provider)
        {
            case StorageProvider.Sqlite:
                services.AddSingleton(provider => LocalStore.Create(provider, configuration));
                services.AddSingleton<LocalStorePlace>(_ => new LocalStorePlace.DataFolder(configuration["Actors:Data"]));
                break;
            case StorageProvider.Memory:
                new ActorsBuilder(services).UseMemory();
                break;
            case StorageProvider.Postgres when options.Databases.Count > 0 && addresses.Check.Result().Succeeded:
                foreach (var database in options.Databases) AddPostgres(services, database, options, clustering);
                break;
            default:
                // The validator of the invalid settings stops the start, and a missing store would only be reported in addition.
                services.AddSingleton<IRecordDatabase>(_ => new MemoryDatabase(TimeProvider.System));
                break;
        }
    }

    /// <summary>Reads and checks the settings, also for programs that work on the databases without a silo.</summary>
    internal static (StorageOptions Options, SettingsSection Settings, SettingsSection Addresses) ReadChecked(
        IConfiguration configuration, ClusteringOptions clustering)
    {
        var settings = new SettingsSection("Actors", configuration);
        var options = Read(settings, configuration, clustering);
        Check(settings.Check, configuration, clustering, options);
        return (options, settings, CheckAddresses(configuration, options));
    }

    private static void AddPostgres(IServiceCollection services, string address, StorageOptions options, ClusteringOptions clustering)
        => new ActorsBuilder(services).UsePostgres(address, postgres =>
        {
            postgres.ClusterId = clustering.ClusterId;
            postgres.StartTimeout = options.StartTimeout;
            postgres.AllowUnsafe = options.AllowUnsafe;
            postgres.AllowOtherCluster = options.AllowOtherCluster;
        });

    private static StorageOptions Read(SettingsSection settings, IConfiguration configuration, ClusteringOptions clustering)
    {
        var embedded = clustering.Provider == ClusteringProvider.Embedded;
        var databases = settings.Get<List<string>>("Storage:Databases", []);
        if (databases.Count == 0 && ConnectionSetting.Postgres.Read(configuration) is { Length: > 0 } single) databases.Add(single);
        var usual = embedded ? StorageProvider.Sqlite : StorageProvider.Postgres;
        return new StorageOptions
        {
            Data = configuration["Actors:Data"] ?? LocalStorePlace.DataFolder.DefaultPath,
            Provider = configuration["Actors:Storage:Provider"] is { } word ? SettingsText.ReadChoice<StorageProvider>(word) : usual,
            Databases = databases,
            StartTimeout = settings.Get("Storage:StartTimeout", new StorageOptions().StartTimeout),
            AllowUnsafe = bool.TryParse(configuration["Actors:Storage:AllowUnsafe"], out var unsafely) && unsafely,
            AllowOtherCluster = bool.TryParse(configuration["Actors:Storage:AllowOtherCluster"], out var other) && other,
        };
    }

    private static void Check(SettingsCheck check, IConfiguration configuration, ClusteringOptions clustering, StorageOptions options)
    {
        var embedded = clustering.Provider == ClusteringProvider.Embedded;
        var allowed = options.Provider is StorageProvider.Postgres || (embedded && options.Provider is StorageProvider.Sqlite or StorageProvider.Memory);
        var isTimeoutValid = options.StartTimeout >= TimeSpan.Zero && options.StartTimeout <= TimeSpan.FromHours(1);
        check
            .Require(
                "Storage:Provider",
                configuration["Actors:Storage:Provider"] ?? options.Provider.ToString(),
                allowed,
                "Use Sqlite, Postgres or Memory. A cluster of several silos (Actors:Clustering:Provider) needs Postgres.")
            .Require("Data", options.Data, options.Data.Length > 0, "Use the path of a folder.")
            .RequireClean("Data", options.Data, " If a folder of that name has your state, rename it too.")
            .Require(
                "Storage:Databases",
                "",
                options.Provider != StorageProvider.Postgres || options.Databases is { Count: > 0 and <= 1024 },
                "PostgreSQL needs a connection string. Set ConnectionStrings:actors_postgres (ConnectionStrings__actors_postgres), "
                + "or list 1 to 1,024 databases here.")
            .Require("Storage:StartTimeout", configuration["Actors:Storage:StartTimeout"], isTimeoutValid, "Use a duration from 0s to 1h.")
            .Require("Storage:AllowUnsafe", configuration["Actors:Storage:AllowUnsafe"], IsTruth("AllowUnsafe"), "Use true or false.")
            .Require(
                "Storage:AllowOtherCluster",
                configuration["Actors:Storage:AllowOtherCluster"],
                IsTruth("AllowOtherCluster"),
                "Use true or false.");

        bool IsTruth(string key) => configuration[$"Actors:Storage:{key}"] is not { } word || bool.TryParse(word, out _);
    }

    /// <summary>Refuses invalid addresses of PostgreSQL.</summary>
    private static SettingsSection CheckAddresses(IConfiguration configuration, StorageOptions options)
    {
        var list = configuration.GetSection("Actors:Storage:Databases");
        var keys = list.GetChildren().Where(item => item.Value is not null).Select(item => $"Databases:{item.Key}").ToList();
        var (section, name) = keys.Count > 0
            ? ("Actors:Storage", "Databases")
            : (ConnectionSetting.Section, ConnectionSetting.Postgres.NameIn(configuration));
        var settings = new SettingsSection(section, configuration);
        if (options.Provider != StorageProvider.Postgres) return settings;
        foreach (var (key, address) in keys.DefaultIfEmpty(name).Zip(options.Databases))
        {
            ClusteringOptionsValidator.RequireAddress(settings.Check, key, address, PostgresAddress.Read, PostgresAddress.Allowed);
        }

        return settings;
    }
}

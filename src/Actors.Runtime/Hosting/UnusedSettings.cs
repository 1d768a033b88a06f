using Actors.Clustering;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>
/// Refuses settings that name a store or a cluster which the silo does not use. A connection string never selects its provider, because
/// the existing state is in the file.
/// </summary>
internal sealed class UnusedSettings(IServiceProvider services, IConfiguration configuration) : IStartCheck
{
    private const string Provider = "Actors:Storage:Provider";
    private const string Databases = "Actors:Storage:Databases";

    private const string UsePostgres =
        $"For a single instance, set {Provider} (Actors__Storage__Provider) to Postgres. {StoreAdvice.Cluster}";

    private static readonly string[] OfServer = ["Actors:Clustering:Provider", "Actors:Security:Tls:CertificateFile"];

    public IEnumerable<string> FindFaults()
    {
        if (services.GetService<TestHostMark>() is not null) return [];
        var place = services.GetService<LocalStorePlace>();
        var clustering = services.ReadUnvalidated<ClusteringOptions>().Provider;
        List<string?> faults = [ExplainProvider(place)];
        if (!IsLocalOnPurpose(place)) faults.AddRange(ExplainDatabases(place), ExplainPostgres(place, clustering), ExplainRedis(clustering));
        return faults.OfType<string>().Concat(ExplainOwnCluster());
    }

    /// <summary>Development and tests choose a local store beside the connection strings that the deployment uses.</summary>
    private bool IsLocalOnPurpose(LocalStorePlace? place)
    {
        if (place is null || HostKinds.Of(services) == HostKind.Production) return false;
        return place is not LocalStorePlace.DataFolder || configuration[Provider] is not null;
    }

    private string? ExplainProvider(LocalStorePlace? place)
    {
        if (place is LocalStorePlace.DataFolder) return null;
        string[] providers = ["Memory", "Sqlite", "Postgres"];
        var given = providers.FirstOrDefault(name => name.Equals(configuration[Provider]?.Trim(), StringComparison.OrdinalIgnoreCase));
        if (given is null || given == NameOf(place)) return null;
        return $"{Provider} has no effect, because the application's code chooses the store: {NameOf(place)}. Remove one of the two.";
    }

    private string? ExplainDatabases(LocalStorePlace? place)
        => place is not null && ListedDatabases().Count > 0 ? ExplainLocal(Databases, place) : null;

    private string? ExplainPostgres(LocalStorePlace? place, ClusteringProvider clustering)
    {
        var address = ConnectionSetting.Postgres.Read(configuration);

        // An unknown provider has a message of its own.
        if (string.IsNullOrEmpty(address) || clustering is ClusteringProvider.Postgres or ClusteringProvider.Unknown) return null;
        var key = KeyOf(ConnectionSetting.Postgres);
        if (place is not null) return ExplainLocal(key, place);

        var listed = ListedDatabases();
        if (listed.Count == 0 || listed.Contains(address) || !StoreAdvice.IsServer(services)) return null;
        return $"{key} has no effect, because the state is in the databases of {Databases}. Remove it, or add its database to that list.";
    }

    private string? ExplainRedis(ClusteringProvider clustering)
    {
        var isUnused = clustering is ClusteringProvider.Embedded or ClusteringProvider.Postgres && StoreAdvice.IsServer(services);
        if (!isUnused || string.IsNullOrEmpty(ConnectionSetting.Redis.Read(configuration))) return null;
        return $"{KeyOf(ConnectionSetting.Redis)} has no effect, because the clustering provider is {clustering}. Remove it, or set "
            + "Actors:Clustering:Provider (Actors__Clustering__Provider) to Redis.";
    }

    private IEnumerable<string> ExplainOwnCluster()
        => from key in OfServer
           where !StoreAdvice.IsServer(services) && !string.IsNullOrEmpty(configuration[key])
           select $"{key} has no effect, because a silo with silo.AddActors keeps its own clustering and connections. Remove the setting, "
               + "or use builder.AddActorsServer instead.";

    private string ExplainLocal(string key, LocalStorePlace place)
    {
        var isChosenBySettings = place is LocalStorePlace.DataFolder || configuration[Provider] is not null;
        var advice = isChosenBySettings && StoreAdvice.IsServer(services) ? UsePostgres : "Pass it to actors.UsePostgres.";
        var import = place.FilePath is { } file && File.Exists(file)
            ? $" To keep the state so far, first run 'actors store import {file} --database CONNECTION_STRING'."
            : "";
        return $"{key} has no effect, because the storage provider is {NameOf(place)}. Remove it, or use PostgreSQL. {advice}{import}";
    }

    private List<string> ListedDatabases()
        => [.. configuration.GetSection(Databases).GetChildren().Select(item => item.Value ?? "").Where(address => address.Length > 0)];

    private string KeyOf(ConnectionSetting setting) => $"{ConnectionSetting.Section}:{setting.NameIn(configuration)}";

    private static string NameOf(LocalStorePlace? place) => place switch
    {
        null => "Postgres",
        LocalStorePlace.Memory => "Memory",
        _ => "Sqlite",
    };
}

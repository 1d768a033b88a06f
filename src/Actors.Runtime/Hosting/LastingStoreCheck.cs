using Actors.Cluster;
using Actors.Input;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>Refuses a store that a restart or a deployment would lose, or that its file system can damage.</summary>
internal sealed class LastingStoreCheck(IServiceProvider services, IConfiguration configuration) : IProductionCheck
{
    private const string Data = "Actors:Data (Actors__Data)";

    public IEnumerable<string> FindFaults()
    {
        if (services.GetService<LocalStorePlace>() is not { } place) return [];
        var folder = FolderOf(place);
        var isDemo = services.ReadUnvalidated<TemporaryStoreOptions>().AllowTemporary;
        if (folder is not null && !isDemo && StoreDisk.ExplainPlatform(configuration) is { } platform)
        {
            return [$"{platform} {AdvisePostgres(place)} {StoreAdvice.Demo}"];
        }

        if (folder is not null && ExplainShare(place, folder) is { } share) return [share];
        if (isDemo) return [];
        if (ExplainEarlierFolder(place) is { } forgotten) return [forgotten];

        List<string> faults = [.. new[] { ExplainPlace(place), folder is null ? null : ExplainDisk(folder) }.OfType<string>()];
        return faults.Count == 0 ? [] : [$"{string.Join(' ', faults)} {Alternative(place)} {StoreAdvice.Demo}"];
    }

    private static string? FolderOf(LocalStorePlace place) => Path.GetDirectoryName(place.FilePath);

    private static string? ExplainPlace(LocalStorePlace place) => place switch
    {
        LocalStorePlace.Memory => "The state is in memory, so it is lost when this process ends. Remove UseMemory, or the setting "
            + "Actors:Storage:Provider.",
        LocalStorePlace.DataFolder { Path: null } => $"{Data} is not set, so the state would depend on the working directory. For a "
            + $"single instance, set it to the full path of a folder that outlasts deployments.{Existing(place)}",
        LocalStorePlace.DataFolder { Path: { Length: > 0 } path } when !Path.IsPathFullyQualified(path)
            => $"{Data} is '{Show(path)}', which depends on the working directory. Set it to the full path of a folder that outlasts "
                + $"deployments.{Existing(place)}",
        LocalStorePlace.OwnFile { Path: var path } when !Path.IsPathFullyQualified(path)
            => $"The path '{Show(path)}' of UseSqlite depends on the working directory. Pass the full path of a file that outlasts "
                + $"deployments.{Existing(place)}",
        _ => null,
    };

    /// <summary>A node that has run without the setting would lose its state when it gets another folder.</summary>
    private static string? ExplainEarlierFolder(LocalStorePlace place)
    {
        var earlier = new LocalStorePlace.DataFolder(Path: null);
        if (place is not LocalStorePlace.DataFolder { FilePath: { } file } || File.Exists(file)) return null;
        if (!File.Exists(earlier.FilePath)) return null;
        return $"The folder '{Show(FolderOf(place)!)}' of {Data} has no store, but the default folder '{Show(FolderOf(earlier)!)}' has "
            + "one. To keep its state, stop its node, and move its files to the new folder, or set Actors:Data to its path. "
            + "To begin without it, start this program in another working directory.";
    }

    private static string Existing(LocalStorePlace place)
        => FolderOf(place) is { } folder && Directory.Exists(folder) ? $" The state so far is in the folder '{Show(folder)}'." : "";

    private string? ExplainShare(LocalStorePlace place, string folder)
    {
        if (StoreDisk.IsNetworkShare(folder))
        {
            return $"The folder '{Show(folder)}' is on a network share, where SQLite can damage its file. Use a local disk. "
                + Alternative(place);
        }

        if (DatabaseHosts.IsOn(configuration, "AllowUnsafe") || !StoreDisk.IsFuse(folder)) return null;
        return $"The folder '{Show(folder)}' is on a FUSE mount, such as a bucket, which may lack the file locks that SQLite needs. "
            + $"{AdvisePostgres(place)} Only if the mount is a local disk, set Actors:Storage:AllowUnsafe "
            + "(Actors__Storage__AllowUnsafe) to true.";
    }

    private string? ExplainDisk(string folder)
    {
        if (StoreDisk.LacksVolume(folder, configuration))
        {
            return $"The folder '{Show(folder)}' is not on a persistent volume, so the state is lost when this container is replaced. "
                + "Mount a named volume or a claim there.";
        }

        var inMemory = $"The folder '{Show(folder)}' is in memory, so the state is lost when the machine restarts. Use one on a disk.";
        return StoreDisk.IsInMemory(folder) ? inMemory : null;
    }

    private string Alternative(LocalStorePlace place) => IsChosenBySettings(place)
        ? StoreAdvice.Cluster
        : "Or keep the state in PostgreSQL, with actors.UsePostgres(connectionString).";

    private string AdvisePostgres(LocalStorePlace place) => IsChosenBySettings(place)
        ? "Keep the state in PostgreSQL: set Actors__Storage__Provider to Postgres, and ConnectionStrings__actors_postgres to its database."
        : "Keep the state in PostgreSQL, with actors.UsePostgres(connectionString).";

    private bool IsChosenBySettings(LocalStorePlace place) => StoreAdvice.IsServer(services) && place is not LocalStorePlace.OwnFile;

    // A connection string in the place of a path can have a password.
    private static string Show(string path) => EchoedText.Mask(path);
}

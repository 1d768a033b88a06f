namespace Actors.Tests.Support;

/// <summary>
/// Keeps what <c>initdb</c> has created, because a copy is quicker. Copies share a system identifier, by which a store
/// tells servers apart. So a seed is used again only after the folder of its last server is deleted. A test that needs two identifiers
/// must keep its first server until the second has started.
/// </summary>
internal static class PostgresSeeds
{
    private static readonly Dictionary<string, string> ServerFolderBySeed = [];

    /// <summary>Returns the folder of a seed for this server. It is empty at its first use.</summary>
    internal static string Reserve(ServerPlace place, string serverFolder)
    {
        lock (ServerFolderBySeed)
        {
            var free = ServerFolderBySeed.FirstOrDefault(entry => !Directory.Exists(entry.Value)).Key;
            var seed = free ?? Create(place);
            ServerFolderBySeed[seed] = serverFolder;
            return seed;
        }
    }

    private static string Create(ServerPlace place)
    {
        var seed = place.NewFolder("postgres-seed");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(seed, recursive: true);
        return seed;
    }
}

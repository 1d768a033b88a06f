using System.Collections.ObjectModel;

namespace Actors.Storage.Postgres.Backups;

/// <summary>One connection to each database of a store, in their order.</summary>
internal sealed class PostgresLinks : Collection<PostgresLink>, IDisposable
{
    internal static PostgresLinks Open(IReadOnlyList<PostgresStorageOptions> databases)
    {
        var links = new PostgresLinks();
        try
        {
            foreach (var database in databases) links.Add(PostgresLink.Open(database.ConnectionString));
            return links;
        }
        catch
        {
            links.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        foreach (var link in this) link.Dispose();
    }
}

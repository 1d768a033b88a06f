using Actors.Hosting;
using Actors.Storage.Postgres;

namespace Actors.Cli.Store;

/// <summary>Where a store is: a SQLite file, or PostgreSQL databases.</summary>
internal sealed class StoreLocation
{
    private StoreLocation(string? sqlitePath, IReadOnlyList<PostgresStorageOptions> databases)
        => (SqlitePath, Databases) = (sqlitePath, databases);

    /// <summary>The full path of the SQLite file; null for PostgreSQL.</summary>
    internal string? SqlitePath { get; }

    /// <summary>The PostgreSQL databases in order; empty for SQLite. They name no cluster and do not wait for a server.</summary>
    internal IReadOnlyList<PostgresStorageOptions> Databases { get; }

    internal static StoreLocation Find(string? data, IReadOnlyList<string> databases)
    {
        foreach (var address in databases) CheckAddress(address);
        var options = StoreSettings.Read(data, databases);
        switch (options.Provider)
        {
            case StorageProvider.Sqlite:
                Folders.RefuseAddress(data is null ? "Actors:Data" : "--data", options.Data);
                DevCommand.RequireSqlite();
                return new StoreLocation(Path.GetFullPath(Path.Combine(options.Data, "actors.db")), []);
            case StorageProvider.Postgres:
                return new StoreLocation(null, [.. options.Databases.Select(OptionsOf)]);
            default:
                throw new UsageException("Actors:Storage:Provider is Memory, which keeps nothing on disk. Use --data or --database.");
        }

        PostgresStorageOptions OptionsOf(string address) => new() { ConnectionString = address, AllowUnsafe = options.AllowUnsafe };
    }

    private static void CheckAddress(string address)
    {
        try
        {
            PostgresAddress.Read(address);
        }
        catch (FormatException fault)
        {
            throw new UsageException($"--database is not valid. {fault.Message} {PostgresAddress.Allowed}");
        }
    }
}

using Actors.Tests.Backups;
using Actors.Tests.Storage;

namespace Actors.Tests.Releases;

/// <summary>A kind of store that each release records, and the names of its files in the release's folder.</summary>
/// <param name="Name">Begins the name of each file.</param>
/// <param name="Files">One for each database.</param>
internal sealed record StoreShape(string Name, params string[] Files)
{
    private static readonly StoreShape[] All =
    [
        new("sqlite", "sqlite.db.gz"),
        new("postgres", "postgres.sql.gz"),
        new("two-databases", "two-databases.first.sql.gz", "two-databases.second.sql.gz"),
        new("paused-sqlite", "paused-sqlite.db.gz"),
        new("paused-postgres", "paused-postgres.sql.gz"),
    ];

    internal string Stories => $"{Name}.expected.json";

    /// <summary>The folder that <c>actors store backup</c> has written.</summary>
    internal string Backup => $"{Name}.backup";

    internal static StoreShape Named(string name) => All.Single(shape => shape.Name == name);

    internal Task<TestLocation> EmptyAsync(SharedPostgres server)
    {
        var isSqlite = Name.EndsWith("sqlite", StringComparison.Ordinal);
        return TestLocation.EmptyAsync(isSqlite ? 0 : Files.Length, server);
    }

    /// <summary>Plays the stories on a copy of the store in a release's folder.</summary>
    internal async Task PlayAsync(string folder, SharedPostgres server)
    {
        var recording = Recording.Read(Path.Combine(folder, Stories));
        using var copy = await EmptyAsync(server);
        foreach (var (database, file) in copy.Databases.Zip(Files))
        {
            await database.LoadAsync(Path.Combine(folder, file), recording.LastTransaction);
        }

        await RecordedSilo.PlayAsync(copy.Databases, recording);
    }
}

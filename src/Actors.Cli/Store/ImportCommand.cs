using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Store.Import;

namespace Actors.Cli.Store;

/// <summary><c>actors store import</c>: moves a store from SQLite to PostgreSQL.</summary>
internal static class ImportCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var file = new Argument<string>("FILE") { Description = "The SQLite file of a stopped node, or its folder." };
        var import = new Command("import", "Moves a SQLite store into an empty PostgreSQL database, and retires its file.") { file };
        var location = new LocationOptions(import, postgresOnly: true);
        import.SetDirectAction(global, (parsed, progress) => RunAsync(PathOf(parsed.GetValue(file)), location.Find(parsed), progress));
        return import;
    }

    private static async Task<JsonObject> RunAsync(string path, StoreLocation target, ProgressLine progress)
    {
        if (target.Databases.Count == 0)
        {
            throw new UsageException(
                "No PostgreSQL database is named. Use --database, or set Actors__Storage__Provider to Postgres "
                + "and ConnectionStrings__actors_postgres to its address.");
        }

        if (target.Databases.Count > 1)
        {
            throw new UsageException(
                $"An import needs exactly one database, but {target.Databases.Count} are named. "
                + "Several would put the old and the new events of a key out of order. Name one with --database.");
        }

        DevCommand.RequireSqlite();
        using var file = new FileToChange(path);
        var result = await StoreImport.RunAsync(file.RealPath, target.Databases[0], progress, CancellationToken.None);
        return new JsonObject
        {
            ["retired"] = path,
            ["database"] = result.Place,
            ["records"] = result.Records,
            ["receipts"] = result.Receipts,
            ["events"] = result.Events,
        };
    }

    private static string PathOf(string? file)
    {
        if (string.IsNullOrWhiteSpace(file)) throw new UsageException("FILE is empty. Use a path such as data/actors.db.");
        Folders.RefuseAddress("FILE", file);
        return Path.GetFullPath(Directory.Exists(file) ? Path.Combine(file, "actors.db") : file);
    }
}

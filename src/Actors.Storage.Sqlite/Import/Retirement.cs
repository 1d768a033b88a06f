using System.Globalization;
using System.Text.Json;
using Actors.Hosting;

namespace Actors.Storage.Sqlite.Import;

/// <summary>Why no node may open a file: its data was imported into PostgreSQL. See src/Actors.Cli/Store/Import/README.md.</summary>
/// <param name="ImportId">A random id, which the target has too if the import was committed.</param>
/// <param name="Place">The target, for people.</param>
/// <param name="Identity">Identifies the target's server and database, whatever their address is.</param>
/// <param name="Schema">The number of the file's schema before.</param>
/// <param name="IsComplete">Whether the import is known to be committed.</param>
internal sealed record Retirement(string ImportId, string Place, string Identity, int Schema, bool IsComplete = false)
{
    internal const string Key = "retired";

    internal const string WayBack =
        "If that database is lost and has no backup, stop its silos, run 'actors store backup' on this file's folder, "
        + "and 'actors store restore' into an empty folder. A node or a new import can use the result.";

    // Every release refuses a number above its own.
    private const string RetiredSchema = "1000000";

    internal string SchemaText => Schema.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the retirement with this text in the table <c>meta</c>; null without a text.</summary>
    /// <exception cref="ActorsSetupException">The text is invalid.</exception>
    internal static Retirement? Parse(string? text, string path)
    {
        try
        {
            return text is null ? null : JsonSerializer.Deserialize<Retirement>(text);
        }
        catch (JsonException exception)
        {
            throw new ActorsSetupException($"The file '{path}' is damaged: its entry '{Key}' cannot be read. Restore a backup.", exception);
        }
    }

    /// <exception cref="ActorsSetupException">The file is retired.</exception>
    internal static void Refuse(SqliteSession session, string path)
    {
        if (Parse(SqliteSchema.Meta(session, Key), path) is { } retirement) throw new ActorsSetupException(retirement.Explain(path));
    }

    internal void Write(SqliteSession session) => session.Transaction(() =>
    {
        SqliteSchema.SetMeta(session, Key, JsonSerializer.Serialize(this));
        SqliteSchema.SetMeta(session, "schema", RetiredSchema);
        return true;
    });

    internal string Explain(string path) => IsComplete
        ? $"The file '{path}' is retired: its data was imported into {Place}. To use it, set Actors:Storage:Provider "
            + "(Actors__Storage__Provider) to Postgres, and ConnectionStrings:actors_postgres to that database. "
            + $"To start empty, move the file. {WayBack}"
        : $"The import of the file '{path}' into {Place} was interrupted. "
            + $"Run 'actors store import' again, with this file and that database. {WayBack}";
}

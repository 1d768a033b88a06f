using Actors.Hosting;
using Actors.Input;
using Actors.Storage;
using Actors.Storage.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Keeps state in SQLite.</summary>
public static class SqliteActorsBuilderExtensions
{
    /// <summary>Keeps state in one SQLite file. Only one process can use the file, so this is for a single silo.</summary>
    /// <param name="actors">The builder.</param>
    /// <param name="path">The path of the file, on a local disk, and outside Development a full one. A missing folder is created.</param>
    /// <example>
    /// <code>
    /// builder.UseOrleans(silo => silo.UseLocalhostClustering().AddActors(actors => actors.UseSqlite("data/actors.db")));
    /// </code>
    /// </example>
    public static ActorsBuilder UseSqlite(this ActorsBuilder actors, string path = "data/actors.db")
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (StrayCharacters.Explain(path) is { } stray)
        {
            throw new ArgumentException($"The path '{EchoedText.Escape(EchoedText.Mask(path))}' is not valid. {stray}", nameof(path));
        }

        actors.Services.AddSingleton<IRecordDatabase>(
            services => new SqliteDatabase(new SqliteStorageOptions { Path = path }, services.GetRequiredService<TimeProvider>()));
        actors.Services.AddSingleton<LocalStorePlace>(new LocalStorePlace.OwnFile(path));
        return actors;
    }
}

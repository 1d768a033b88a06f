using System.Data.Common;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite.Import;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>
/// Refuses to create a PostgreSQL store beside a SQLite file with records. After a mere change of the provider, all records would seem to
/// be gone, and fencing tokens would begin at 1 again.
/// </summary>
internal static class ForgottenFileCheck
{
    internal static void Add(IServiceCollection services, IConfiguration configuration)
        => services.AddOptions<RecordStoreOptions>().Configure<IServiceProvider>((options, provider) => options.BeforeCreate = () =>
        {
            if (!provider.GetServices<IRecordDatabase>().OfType<PostgresDatabase>().Any()) return;
            var folder = configuration["Actors:Data"] ?? new StorageOptions().Data;
            if (Explain(Path.GetFullPath(Path.Combine(folder, "actors.db"))) is { } fault) throw new ActorsSetupException(fault);
        });

    /// <summary>Returns why no store may be created beside this path, or null.</summary>
    internal static string? Explain(string path)
    {
        if (!File.Exists(path)) return null;
        try
        {
            return StoreFile.Inspect(path) switch
            {
                { Retirement: { IsComplete: false } retirement } => retirement.Explain(path),
                { Retirement: null, HasRecords: true } => Refuse(path, "has records"),
                _ => null,
            };
        }
        catch (DbException exception)
        {
            return Refuse(path, $"may have records ({exception.Message.TrimEnd('.')})");
        }
    }

    private static string Refuse(string path, string state)
        => $"PostgreSQL has no store yet, but the file '{path}' {state}. Nothing was changed. To keep them, run 'actors store import' "
            + "with that file. To start empty, move the file, or set Actors:Data (Actors__Data) to another folder.";
}

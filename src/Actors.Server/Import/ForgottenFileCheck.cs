using System.Data.Common;
using Actors.Storage;
using Actors.Storage.Sqlite.Import;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>
/// Warns when a PostgreSQL store is created beside a SQLite file with records: after a mere change of the provider, they seem to be gone.
/// It is no error, because scripts may run a single node and then a cluster in one folder.
/// </summary>
internal static partial class ForgottenFileCheck
{
    internal static void Add(IServiceCollection services, IConfiguration configuration)
        => services.AddOptions<RecordStoreOptions>().Configure<IServiceProvider>((options, provider) =>
        {
            // Images set the folder. If only the first start read it, later ones would report it as unknown.
            var folder = configuration["Actors:Data"] ?? new StorageOptions().Data;
            options.BeforeCreate = () =>
            {
                var path = Path.GetFullPath(Path.Combine(folder, "actors.db"));
                if (FindRecords(path) is { } state) LogForgotten(provider.GetRequiredService<ILogger<RecordStore>>(), path, state);
            };
        });

    /// <summary>Says that the file has records, as the end of a sentence. Returns null if it has none that are not imported.</summary>
    /// <exception cref="ActorsSetupException">Its import was interrupted. A new store would keep that from being completed.</exception>
    internal static string? FindRecords(string path)
    {
        if (!File.Exists(path)) return null;
        try
        {
            return StoreFile.Inspect(path) switch
            {
                { Retirement: { IsComplete: false } retirement }
                    => throw new ActorsSetupException(retirement.Explain(path)) { IsTransient = true },
                { Retirement: null, HasRecords: true } => "has records",
                _ => null,
            };
        }
        catch (DbException exception)
        {
            return $"may have records ({exception.Message.TrimEnd('.')})";
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Creating an empty store in PostgreSQL, although the file '{Path}' {State}. They are not used, and fencing tokens begin "
            + "at 1. To keep them, stop all silos, and run 'actors store import' with that file and an empty database.")]
    private static partial void LogForgotten(ILogger logger, string path, string state);
}

using System.Data.Common;
using Actors.Storage;
using Actors.Storage.Sqlite.Import;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>
/// Refuses to create a PostgreSQL store beside a SQLite file with records: after a mere change of the provider, they would seem to be
/// gone. Developers often run a single node and then a cluster in one folder, so they get a warning.
/// </summary>
internal static partial class ForgottenFileCheck
{
    internal static void Add(IServiceCollection services, IConfiguration configuration)
        => services.AddOptions<RecordStoreOptions>().Configure<IServiceProvider>(
            (options, provider) => options.BeforeCreate = () => CheckAll(provider, configuration));

    /// <summary>A node can have got its folder together with its provider.</summary>
    private static void CheckAll(IServiceProvider services, IConfiguration configuration)
    {
        string?[] folders = [configuration["Actors:Data"], null];
        var files = folders.Select(folder => new LocalStorePlace.DataFolder(folder).FilePath).OfType<string>().Distinct();
        foreach (var file in files) Check(file, services, configuration);
    }

    private static void Check(string path, IServiceProvider services, IConfiguration configuration)
    {
        if (FindRecords(path) is not { } state) return;
        var isDemo = bool.TryParse(configuration["Actors:Storage:AllowTemporary"], out var allowed) && allowed;
        if (isDemo || HostKinds.Of(services) != HostKind.Production)
        {
            LogForgotten(services.GetRequiredService<ILogger<RecordStore>>(), path, state);
            return;
        }

        var fault = $"The database is empty, but the file '{path}' {state}. Nothing was changed. To keep them, stop the node that uses the "
            + $"file, and run 'actors store import {path} --database CONNECTION_STRING'. To begin without them, move the file away.";
        throw services.GetRequiredService<StartGate>().Refuse([fault]);
    }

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
        Message = "Creating an empty store in PostgreSQL, although the file '{Path}' {State}. They are not used. "
            + "To keep them, stop all silos, and run 'actors store import' with that file and an empty database.")]
    private static partial void LogForgotten(ILogger logger, string path, string state);
}

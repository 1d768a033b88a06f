using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>
/// Creates or updates the schema of the databases before any hosted service starts, including the silo. So a silo without working storage
/// never joins its cluster.
/// </summary>
internal sealed partial class StorageStartup(RecordStore store, IRecordStore registered, ILogger<StorageStartup> logger) : StartupStep
{
    private const string Remedy = "Let it wrap provider.GetRequiredService<RecordStore>().";

    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(10);

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        using var reminder = new Timer(_ => LogPreparing(), null, LogPeriod, LogPeriod);
        await store.MigrateAsync(cancellationToken);
        if (registered is RecordStore) return;
        LogLimits(await WrapperProbe.Begin().CheckAsync(registered.GetType(), store.FirstMember, registered.CommitAsync, Remedy));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Still preparing the store. After an upgrade, a large one can take minutes.")]
    private partial void LogPreparing();

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Limits}")]
    private partial void LogLimits(string limits);
}

using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Creates or updates the schema of the databases. So a silo without working storage never joins its cluster.</summary>
internal sealed partial class StorageStartup(RecordStore store, ILogger<StorageStartup> logger) : StartupStep
{
    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(10);

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        using var reminder = new Timer(_ => LogPreparing(), null, LogPeriod, LogPeriod);
        await store.MigrateAsync(cancellationToken);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Still preparing the store. After an upgrade, a large one can take minutes.")]
    private partial void LogPreparing();
}

using Actors.Clustering;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Storage.Sqlite;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Says that a node is no member of a cluster. Three instances with the default settings would be three leaders.</summary>
internal sealed partial class SingleNodeLine(
    IOptions<ClusteringOptions> clustering, IEnumerable<IRecordDatabase> databases, ILogger<SingleNodeLine> logger) : LifecycleService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (clustering.Value.Provider != ClusteringProvider.Embedded || BuildTool.IsRunning) return Task.CompletedTask;
        var place = databases.First() switch
        {
            SqliteDatabase file => $"'{file.FilePath}'",
            MemoryDatabase => "memory",
            _ => "the configured store",
        };
        LogSingleNode(place);
        return Task.CompletedTask;
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "This is a single node, with its state in {Place}. To share locks, leaders and all other state between several "
            + "instances, set Actors:Clustering:Provider to Postgres, and ConnectionStrings:actors_postgres to their database.")]
    private partial void LogSingleNode(string place);
}

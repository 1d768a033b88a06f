using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Overview;

/// <summary>Reports the bad records that the scans and queues of one silo have met.</summary>
[Alias("Actors.Overview.IBadRecordService")]
internal interface IBadRecordService : IGrainService
{
    [Alias("Judge")]
    Task<ImmutableArray<Finding>> JudgeAsync();
}

/// <inheritdoc cref="IBadRecordService"/>
internal sealed class BadRecordService(GrainId id, Silo silo, ILoggerFactory loggers, IServiceProvider services)
    : GrainService(id, silo, loggers), IBadRecordService
{
    // Orleans creates its services before the store.
    private StoreListings Store => field ??= services.GetRequiredService<StoreListings>();

    public async Task<ImmutableArray<Finding>> JudgeAsync()
    {
        var records = await Store.AskAsync(store => store.BadRecords.ListAsync(CancellationToken.None));
        var hasMore = records.Count >= BadRecords.KeptMax;
        return [.. records.Select(bad => BadRecordFindings.Of(bad.Row, bad.Cause) with { HasMore = hasMore })];
    }
}

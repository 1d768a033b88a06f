using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Schedules;

/// <summary>Lists schedules from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.ScheduleIndex)]
internal sealed class ScheduleIndexGrain(StoreListings store) : WorkerGrain, IScheduleIndexGrain
{
    public Task<Page<ScheduleDescription>> ListAsync(ListSchedules request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Schedule, KeyPrefix = request.Prefix, Limit = request.Limit };
        return RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
    }

    private static ScheduleDescription Describe(StoredRecord record) => ScheduleState.Type.Read(record).Describe(record.Key.Key);
}

using Actors.Hosting;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Schedules;

/// <summary>Lists schedules from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.ScheduleIndex)]
internal sealed class ScheduleIndexGrain(StoreListings store) : WorkerGrain, IScheduleIndexGrain
{
    public Task<Page<ScheduleDescription>> ListAsync(ListSchedules request, CancellationToken cancellationToken)
    {
        if (request.Tag is { } tag && SagaRules.ValidateTags([tag]) is { } wrong)
        {
            return Task.FromResult(new Page<ScheduleDescription>([], Refusal: wrong));
        }

        var query = new RecordQuery { Kind = GrainTypes.Schedule, KeyPrefix = request.Prefix, Tag = request.Tag, Limit = request.Limit };
        return RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
    }

    private static ScheduleDescription Describe(StoredRecord record) => ScheduleState.Type.Read(record).Describe(record.Key.Key);
}

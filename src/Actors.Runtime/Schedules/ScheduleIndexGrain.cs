using Actors.Hosting;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Schedules;

/// <summary>Lists schedules from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.ScheduleIndex)]
internal sealed class ScheduleIndexGrain(StoreListings store, RunOutcomes outcomes) : WorkerGrain, IScheduleIndexGrain
{
    public async Task<Page<ScheduleDescription>> ListAsync(ListSchedules request, CancellationToken cancellationToken)
    {
        if (request.Tag is { } tag && SagaRules.ValidateTags([tag]) is { } wrong) return new Page<ScheduleDescription>([], Refusal: wrong);

        var tenant = Tenants.Current;
        var query = new RecordQuery
        {
            Kind = GrainTypes.Schedule,
            KeyPrefix = request.Prefix,
            Tag = request.Tag,
            Viewer = Tenants.ViewerOf(tenant, request.Tag),
            Limit = request.Limit,
        };
        var page = await RecordListing.PageAsync(store, query, request.Cursor, record => IsOwn(record) ? record : null, cancellationToken);
        var items = await outcomes.DescribeAsync(page.Items, cancellationToken);
        return new Page<ScheduleDescription>([.. items], page.NextCursor, page.Refusal);

        bool IsOwn(StoredRecord record)
            => tenant is null || Tenants.Lists(tenant, ScheduleState.Type.Read(record).Context.Tenant, record.Tags);
    }
}

using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Subscriptions;

/// <summary>Lists subscriptions from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.SubscriptionIndex)]
internal sealed class SubscriptionIndexGrain(StoreListings store, DestinationCheck destinations) : WorkerGrain, ISubscriptionIndexGrain
{
    public async Task<Page<SubscriptionDescription>> ListAsync(ListSubscriptions request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Subscription, KeyPrefix = request.Prefix, Limit = request.Limit };
        return await RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
    }

    private SubscriptionDescription Describe(StoredRecord record)
        => destinations.Describe(record.Key.Key, SubscriptionState.Type.Read(record));
}

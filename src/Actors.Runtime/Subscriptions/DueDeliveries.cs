using Actors.Cluster;
using Actors.Records;
using Actors.Storage;

namespace Actors.Subscriptions;

/// <summary>An active subscription is due since its oldest undelivered event.</summary>
internal sealed class DueDeliveries(StoreListings store, IGrainFactory grains, TimeProvider time) : IDueDeliveries
{
    public async Task<IReadOnlyList<DueGroup>> FindAsync(CancellationToken cancellationToken)
    {
        List<DueGroup> found = [];
        await foreach (var record in RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.Subscription }, cancellationToken))
        {
            if (store.ReadOrSkip(SubscriptionState.Type, record) is null) continue;

            var grain = grains.GetRecordGrain<ISubscriptionGrain>(GrainTypes.Subscription, record.Key.Key);
            var described = await grain.DescribeAsync(cancellationToken);
            if (described is not { Status: SubscriptionStatus.Active, Lag: { Events: > 0 } lag }) continue;
            var since = new DueRecord(record.Key, time.GetUtcNow() - lag.Age);
            found.Add(new DueGroup(GrainTypes.Subscription, WireNames.Of(SubscriptionStatus.Active), Count: 1, [since]));
        }

        return DueGroup.Merge(found);
    }
}

using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Leaders.Partitions;

/// <summary>Lists partition groups from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.PartitionGroupIndex)]
internal sealed class PartitionIndexGrain(StoreListings store) : WorkerGrain, IPartitionIndexGrain
{
    public async Task<Page<GroupDescription>> ListAsync(ListGroups request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.PartitionGroup, KeyPrefix = request.Prefix, Limit = request.Limit };
        return await RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
    }

    private static GroupDescription Describe(StoredRecord record)
        => PartitionDescriptions.Of(record.Key.Key, PartitionState.Type.Read(record));
}
